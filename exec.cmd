@rem "npm start" and "npm run cluster" use exec so that signals from npm reach Node instead of
@rem the shell. cmd.exe has no exec and finds this file, which runs its arguments.
@%*

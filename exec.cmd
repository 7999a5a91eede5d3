@rem The npm scripts use exec so that signals reach Node. cmd.exe has no exec and runs this file.
@%*

package s3

// OpenWith is Open with a transport.
var OpenWith = open

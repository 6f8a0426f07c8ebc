<?xml version="1.0" encoding="UTF-8"?>
<!-- A NameNode does not start without the folder of its web pages, which only Hadoop's tarball has. -->
<web-app xmlns="http://java.sun.com/xml/ns/j2ee" version="2.4"/>

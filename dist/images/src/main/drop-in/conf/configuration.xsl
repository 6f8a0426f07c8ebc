<?xml version="1.0"?>
<!-- No server reads this file. It exists for start scripts that copy it. -->
<xsl:stylesheet xmlns:xsl="http://www.w3.org/1999/XSL/Transform" version="1.0"/>

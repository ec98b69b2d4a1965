<?xml version="1.0" encoding="UTF-8"?>
<!-- Makes Quarkus look for beans and REST resources in this module. -->
<beans xmlns="https://jakarta.ee/xml/ns/jakartaee" version="4.0" bean-discovery-mode="annotated"/>

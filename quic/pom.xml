<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.vexor</groupId>
    <artifactId>vexor</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>vexor-quic</artifactId>
  <name>Vexor QUIC</name>
  <description>QUIC client and server with TLS identities, admission control, datagrams, route selection and a connection cache.</description>

  <properties>
    <module.name>org.vexor.quic</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.vexor</groupId>
      <artifactId>vexor-base</artifactId>
    </dependency>
    <dependency>
      <groupId>org.vexor</groupId>
      <artifactId>vexor-netty</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-classes-quic</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jctools</groupId>
      <artifactId>jctools-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-native-quic</artifactId>
      <classifier>linux-x86_64</classifier>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-native-quic</artifactId>
      <classifier>linux-aarch_64</classifier>
    </dependency>
    <dependency>
      <groupId>org.vexor</groupId>
      <artifactId>vexor-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

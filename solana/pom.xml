<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.vexor</groupId>
    <artifactId>vexor</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>vexor-solana</artifactId>
  <name>Vexor solana</name>
  <description>Solana types and encodings: keys, signatures, transactions, entries, leader schedules and an RPC client.</description>

  <properties>
    <module.name>org.vexor.solana</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.vexor</groupId>
      <artifactId>vexor-base</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.cryptools</groupId>
      <artifactId>AmazonCorrettoCryptoProvider</artifactId>
      <classifier>${corretto.classifier}</classifier>
    </dependency>
    <dependency>
      <groupId>tech.pegasys</groupId>
      <artifactId>jblst</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <dependency>
      <groupId>org.vexor</groupId>
      <artifactId>vexor-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

using Mesh.Storage.Postgres;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

public sealed class PostgresVariablesTests
{
    [Theory]
    [InlineData("postgresql://db/shop", "verify-full", SslMode.VerifyFull)]
    [InlineData("postgresql://db/shop", "verify-ca", SslMode.VerifyCA)]
    [InlineData("postgresql://db/shop", "require", SslMode.Require)]
    [InlineData("postgresql://db/shop?sslrootcert=ca.pem", "require", SslMode.VerifyCA)]
    [InlineData("postgresql://db/shop?sslmode=prefer", "require", SslMode.Prefer)]
    [InlineData("postgresql:///shop?host=/run/postgresql", "require", SslMode.Prefer)]
    [InlineData("postgresql:///shop?host=/run/postgresql,db", "require", SslMode.Require)]
    [InlineData("postgresql://db/shop", "disable", SslMode.Prefer)]
    [InlineData("postgresql://db/shop", null, SslMode.Prefer)]
    [InlineData("Host=db;Database=shop", "require", SslMode.Prefer)]
    public void Complete_WithPgSslMode_RaisesOnlyTheModeOfAUrlThatHasNone(string given, string? variable, SslMode expected) => Assert.Equal(
        expected, PostgresConnectionString.Complete(given, environment: name => name == "PGSSLMODE" ? variable : null).Settings.SslMode);

    [Theory]
    [InlineData("postgresql://db/shop", "")]
    [InlineData("postgresql://shop@db", "PGDATABASE")]
    [InlineData("Host=db;Database=shop", "PGSSLMODE")]
    [InlineData("Host=db;Database=shop;SSL Mode=Prefer", "")]
    [InlineData("Host=/run/postgresql;Database=shop", "")]
    [InlineData("Host=db", "PGSSLMODE PGDATABASE")]
    [InlineData("no connection string", "")]
    public void FindIgnored_BothVariablesAreSet_NamesThoseThatPsqlWouldUse(string given, string expected) => Assert.Equal(
        expected,
        string.Join(' ', PostgresVariables.FindIgnored(given, name => name == "PGSSLMODE" ? "require" : "other").Select(found => found.Variable)));

    [Theory]
    [InlineData("postgresql://db", "PGSSLMODE=require PGSSLROOTCERT=ca.pem", "Host=db;Port=5432;SSL Mode=VerifyCA;Root Certificate=ca.pem")]
    [InlineData("postgresql://db?sslmode=require", "PGSSLROOTCERT=ca.pem", "Host=db;Port=5432;SSL Mode=VerifyCA;Root Certificate=ca.pem")]
    [InlineData("postgresql://db?ssl=true&sslrootcert=a", "PGSSLROOTCERT=b", "Host=db;Port=5432;SSL Mode=VerifyCA;Root Certificate=a")]
    [InlineData("postgresql://db", "PGSSLROOTCERT=ca.pem PGPORT=", "Host=db;Port=5432")]
    [InlineData("postgresql://db", "PGPORT=6432", "Host=db;Port=6432")]
    [InlineData("postgresql:///?host=/run", "PGPORT=6432", "Host=/run;Port=6432")]
    [InlineData("postgresql://db:5432", "PGPORT=6432", "Host=db;Port=5432")]
    [InlineData("postgresql://db", "PGCHANNELBINDING=require", "Host=db;Port=5432;Channel Binding=Require;Require Auth=ScramSHA256")]
    [InlineData("postgresql://db?channel_binding=disable", "PGCHANNELBINDING=require", "Host=db;Port=5432;Channel Binding=Disable")]
    [InlineData("Host=db", "PGPORT=6432 PGCHANNELBINDING=require", "Host=db")]
    public void Parse_WithVariables_TakesOnlyWhatAUrlOmits(string given, string variables, string expected) =>
        Assert.Equal(new NpgsqlConnectionStringBuilder(expected).ConnectionString, Parse(given, variables).ConnectionString);

    [Theory]
    [InlineData("PGSSLMODE", "VerifyFull")]
    [InlineData("PGSSLROOTCERT", "system")]
    [InlineData("PGPORT", "0")]
    [InlineData("PGCHANNELBINDING", "yes")]
    public void Parse_InvalidVariable_NamesTheVariable(string name, string value) => Assert.Contains(
        name, Assert.Throws<ArgumentException>(() => Parse("postgresql://db", $"{name}={value}")).Message, StringComparison.Ordinal);

    [Fact]
    public void Parse_RequireAndTheDefaultRootCertificate_VerifiesTheServer()
    {
        var home = Directory.CreateTempSubdirectory("mesh-home-");
        try
        {
            Assert.Equal(SslMode.Require, GetMode());
            File.WriteAllText(Path.Combine(home.CreateSubdirectory(OperatingSystem.IsWindows() ? "postgresql" : ".postgresql").FullName, "root.crt"), "");
            Assert.Equal(SslMode.VerifyCA, GetMode());
        }
        finally
        {
            home.Delete(recursive: true);
        }

        SslMode GetMode() =>
            PostgresConnectionString.Parse("postgresql://db?sslmode=require", name => name is "HOME" or "APPDATA" ? home.FullName : null).SslMode;
    }

    private static NpgsqlConnectionStringBuilder Parse(string given, string variables) => PostgresConnectionString.Parse(
        given, name => variables.Split(' ').Select(variable => variable.Split('=')).FirstOrDefault(pair => pair[0] == name)?[1]);
}

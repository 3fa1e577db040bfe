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
    [InlineData("VerifyFull", 1)]
    [InlineData("prefer", 0)]
    public void FindIgnored_UrlAndAModeThatIsNotFollowed_ReportsOnlyAnUnknownValue(string mode, int expected) =>
        Assert.Equal(expected, PostgresVariables.FindIgnored("postgresql://db/shop", name => name == "PGSSLMODE" ? mode : null).Count());
}

using Mesh.Storage;
using Mesh.Storage.Postgres;
using Mesh.Telemetry;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Input;

public sealed class PostgresUrlTests
{
    [Theory]
    [InlineData("postgres://db", "")]
    [InlineData("  POSTGRESQL://db:5432/?\r\n", "")]
    [InlineData("postgresql://anna:pw@db:6432/shop\n", "Username=anna;Password=pw;Port=6432;Database=shop")]
    [InlineData("postgresql://a%40b:p%3B%22%2F%25+%C3%A4%20@db/my%20shop", "Username=a@b;Password='p;\"/%+ä ';Database=my shop")]
    [InlineData("postgresql://anna:p@s:s#@db", "Username=anna;Password=p@s:s#")]
    [InlineData("postgresql://anna:@db", "Username=anna")]
    [InlineData("postgresql://[2001:db8::1]:6432", "Host=2001:db8::1;Port=6432")]
    [InlineData("postgresql://db1:6432,db2:6432", "Host=db1,db2;Port=6432")]
    [InlineData("postgresql://%2Fvar%2Frun/shop", "Host=/var/run;Database=shop")]
    [InlineData("postgresql:///shop?host=/var/run&keepalives_idle=9", "Host=/var/run;Database=shop")]
    [InlineData(
        "postgresql://a@other/a?host=db1,db2&port=1&user=b@c&dbname=b&password=x", "Host=db1,db2;Port=1;Username=b@c;Database=b;Password=x")]
    [InlineData("postgresql://db?sslmode=disable&sslmode=verify-full&", "SSL Mode=VerifyFull")]
    [InlineData("postgresql://db?ssl=true&channel_binding=require", "SSL Mode=Require;Channel Binding=Require;Require Auth=ScramSHA256")]
    [InlineData("postgresql://db?sslmode=require&sslrootcert=/ca.pem", "SSL Mode=VerifyCA;Root Certificate=/ca.pem")]
    [InlineData("postgresql://db?sslrootcert=system&sslnegotiation=direct", "SSL Mode=VerifyFull;SSL Negotiation=Direct")]
    [InlineData("postgresql://db?sslcert=c&sslkey=k&sslpassword=p&passfile=f", "SSL Certificate=c;SSL Key=k;SSL Password=p;Passfile=f")]
    [InlineData("postgresql://db?gssencmode=disable&krbsrvname=pg", "GSS Encryption Mode=Disable;Kerberos Service Name=pg")]
    [InlineData("postgresql://db?require_auth=scram-sha-256,md5", "Require Auth=ScramSHA256,MD5")]
    [InlineData("postgresql://db?require_auth=!password,!none", "Require Auth=!Password,!None")]
    [InlineData("postgresql://db?options=-c%20search_path%3Dshop&client_encoding=utf8", "Options=-c search_path=shop")]
    [InlineData("postgresql://db?application_name=a&fallback_application_name=b", "Application Name=a")]
    [InlineData("postgresql://db?connect_timeout=-1&target_session_attrs=read-write", "Timeout=0;Target Session Attributes=read-write")]
    [InlineData("postgresql://db?keepalives_idle=30&keepalives_interval=3", "TCP Keepalive Time=30;TCP Keepalive Interval=3")]
    [InlineData("postgresql://db?keepalives=0&keepalives_idle=30", "TCP Keepalive Time=0")]
    public void Complete_Url_EqualsItsConnectionString(string url, string settings)
    {
        var expected = PostgresConnectionString.Complete($"Host=db;Port=5432;{settings}");

        var actual = PostgresConnectionString.Complete(url);

        Assert.Equal(Sort(expected.Settings), Sort(actual.Settings));
        Assert.Equal(expected.Target, actual.Target);

        static IEnumerable<string> Sort(NpgsqlConnectionStringBuilder all) => all.Select(pair => $"{pair.Key}={pair.Value}").Order();
    }

    [Fact]
    public void Parse_HostsWithDifferentPorts_KeepsEachPort() =>
        Assert.Equal("db1:5432,[::1]:6432,db3:7432", PostgresUrl.Parse("postgresql://db1,[::1]:6432,db3:7432/shop").Host);

    [Theory]
    [InlineData("postgresql://anna:hush@db/shop?sslmod=require", "'sslmod'", "not supported", "sslmode")]
    [InlineData("postgresql://anna:hush@db/shop?sslcrl=list", "'sslcrl'", "not supported")]
    [InlineData("postgresql://anna:hush@db/shop?sslmode=hush", "'sslmode'", "verify-full")]
    [InlineData("postgresql://anna:hush@db/shop?sslmode", "'sslmode'", "value")]
    [InlineData("postgresql://anna:hush@db/shop?sslmode=require&sslrootcert=system", "'sslmode'", "verify-full")]
    [InlineData("postgresql://anna:hush@db/shop?connect_timeout=hush", "'connect_timeout'", "1024")]
    [InlineData("postgresql://anna:hush@db/shop?require_auth=md5,!gss", "'require_auth'")]
    [InlineData("postgresql://anna:hush@db/shop?client_encoding=latin1", "'client_encoding'", "UTF8")]
    [InlineData("postgresql://db/shop?password=a&hush=b", "parameter number 2")]
    [InlineData("postgresql://anna:1/a?hush=b@db/shop", "parameter number 1")]
    [InlineData("postgresql://anna:12/hush@db/shop", "'@'", "%2F")]
    [InlineData("postgresql://anna:12?hush@db/shop", "'@'", "%3F")]
    [InlineData("postgresql://anna:100%hush@db", "'%'", "%25")]
    [InlineData("postgresql://anna:hush%00@db", "'%'")]
    [InlineData("postgresql://anna:hush%FF@db", "UTF-8")]
    [InlineData("postgresql://anna:hush", "port", "65535")]
    [InlineData("postgresql://anna:hush@db:70000", "port", "65535")]
    [InlineData("postgresql://anna:hush@[::1/shop", "IPv6")]
    [InlineData("postgresql://anna:hush@/shop", "host is missing")]
    [InlineData("postgresql://db;Password=hush", "host")]
    [InlineData("postgresql://anna:hush@a,b,c?port=1,2", "3 hosts", "2 ports")]
    [InlineData("'postgresql://anna:hush@db/shop?sslmode=require'", "without quotes")]
    public void Open_InvalidUrl_NamesTheCauseAndNotThePassword(string url, params string[] parts)
    {
        var error = Assert.Throws<StoreRefusedException>(() => new PostgresDatabase(url));

        Mentions.All(error.Message, parts);
        Assert.DoesNotContain("hush", error.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Couldn't set postgres://anna:hush@db/shop?sslmode (Parameter)", "Couldn't set postgres://[redacted] (Parameter)")]
    [InlineData("""{"m":"jdbc:postgresql://db?password=hu\"sh","n":1}""", """{"m":"jdbc:postgresql://[redacted]","n":1}""")]
    [InlineData("Cannot reach postgresql://db/shop", "Cannot reach postgresql://db/shop")]
    public void Redaction_UrlInALogLine_LosesItsPassword(string line, string expected) => Assert.Equal(expected, Redaction.Of(line));
}

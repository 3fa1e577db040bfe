using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Tests.Support;
using Mesh.Upstreams;

namespace Mesh.Tests.Upstreams;

public sealed class UpstreamReaderTests
{
    [Fact]
    public void NobodyForwardsByDefault() => Assert.Empty(TestUpstreams.Options(string.Empty).Sections);

    [Fact]
    public void AnUpstreamHasTheDefaultsAndWhatItSays()
    {
        var section = Assert.Single(TestUpstreams.Options("""
            mesh.upstreams.orders {
              key = "header X-User"
              check { interval = 2s, status = 204 }
              hosts = ["orders.example"]
              instances {
                a { address = "http://10.0.0.1:8080", weight = 3, zone = east, metadata { rack = r1 } }
                "b.1" { address = "https://b" }
              }
            }
            """).Sections);

        Assert.Equal(["orders.mesh", "orders.example"], section.Definition.AllHosts);
        Assert.Equal(new KeySource(KeyKind.Header, "X-User"), section.Definition.Key);
        Assert.Equal("least-loaded", section.Definition.KeylessPolicy);
        Assert.Equal(
            (TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(1), new StatusRange(204, 204), 3),
            (section.Definition.Check.Interval, section.Definition.Check.Timeout, section.Definition.Check.Status, section.Definition.Check.Probers));
        Assert.Equal(
            [
                new("orders", "a", new Uri("http://10.0.0.1:8080"), 3, "east")
                {
                    Metadata = ImmutableSortedDictionary<string, string>.Empty.Add("rack", "r1"),
                },
                new("orders", "b.1", new Uri("https://b:443"), 1, string.Empty),
            ],
            section.Instances.AsEnumerable());
    }

    [Fact]
    public void WhatIsWrittenDefinesTheSame()
    {
        const string Hocon = """
            mesh.upstream-defaults.check.path = "/live"
            mesh.upstreams.orders { key = "cookie sid", hosts = [a.example, b.example]
              check { interval = 2s, body = "a \"b\" \\ c" } }
            """;
        var options = TestUpstreams.Options(Hocon);
        var section = Assert.Single(options.Sections);
        var (config, _) = MeshConfig.Load([new HoconSource("node.conf", Hocon)], _ => null);

        var defined = UpstreamReader.CreateDefinition(section.Settings, "orders", config!);

        Assert.Equal(section.Definition with { Hosts = [] }, defined with { Hosts = [] });
        Assert.Equal(section.Definition.Hosts.AsEnumerable(), defined.Hosts);
        Assert.Equal(["check.body", "check.interval", "hosts", "key"], section.Settings.Keys);
    }

    [Theory]
    [InlineData("orders-")]
    [InlineData("Orders")]
    public void AnUpstreamsNameIsADnsLabel(string name) => Mentions.Each(
        TestUpstreams.Faults($$"""mesh.upstreams.{{name}} { key = none }"""),
        [$"mesh.upstreams.{name} is not a valid upstream name", "DNS label", "1 to 63"]);

    [Theory]
    [InlineData("ftp://a")]
    [InlineData("a:80")]
    [InlineData("http://")]
    [InlineData("http://a/b")]
    [InlineData("http://a?b")]
    [InlineData("http://a#b")]
    [InlineData("http://u@a")]
    [InlineData("http://a:0")]
    [InlineData("http://a:65536")]
    [InlineData("file:///etc/passwd")]
    [InlineData("")]
    public void AnAddressIsASchemeAHostAndAPort(string address)
    {
        var fault = Assert.Single(TestUpstreams.Faults($$"""mesh.upstreams.orders.instances.a.address = "{{address}}" """));

        Assert.StartsWith("mesh.upstreams.orders.instances.a.address is ", fault, StringComparison.Ordinal);
        Mentions.All(fault, "http:// or https://", "without a path, query or user");
    }

    [Fact]
    public void EveryFaultIsSaidAtOnce() => Mentions.Each(
        TestUpstreams.Faults("""
            mesh.upstreams.orders {
              key = "header", chek = 1
              instances.a.wight = 1
              instances.b { address = "http://b", weight = 0 }
            }
            """).Select(fault => fault.Replace("is header;", "is \"header\";", StringComparison.Ordinal)),
        ["mesh.upstreams.orders.chek is unknown", "mesh.upstreams.orders.check"],
        ["mesh.upstreams.orders.instances.a.wight is unknown", "mesh.upstreams.orders.instances.a.weight"],
        ["mesh.upstreams.orders.key is \"header\"", KeySource.Wanted],
        ["mesh.upstreams.orders.instances.a.address is missing", "http:// or https://"],
        ["mesh.upstreams.orders.instances.b.weight is 0", "1 to 100"]);

    [Fact]
    public void OneServerIsThereOnce() => Mentions.Each(
        TestUpstreams.Faults("""
            mesh.upstreams.orders.instances.x.address = "http://a"
            mesh.upstreams.orders.instances.y.address = "http://a:80/"
            """)
            .Select(fault => fault.Replace("http://a/", "http://a:80/", StringComparison.Ordinal)),
        ["mesh.upstreams.orders.instances", "http://a:80/", "x and y", "once"]);

    [Fact]
    public void AHostMeansOneUpstream() => Mentions.Each(
        TestUpstreams.Faults("""
            mesh.upstreams.a.hosts = [shop.example]
            mesh.upstreams.b.hosts = [shop.example]
            """),
        ["host shop.example", "a and b", "one upstream"]);

    [Fact]
    public void MetadataIsBounded()
    {
        var fault = Assert.Single(TestUpstreams.Faults(
            $$"""mesh.upstreams.orders.instances.a { address = "http://a", metadata { text = {{new string('x', 2_000)}} } }"""));

        Assert.Equal("mesh.upstreams.orders.instances.a.metadata has 2004 bytes; the maximum is 1024.", fault);
    }
}

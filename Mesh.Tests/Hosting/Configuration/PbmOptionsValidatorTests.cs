using Mesh.Identity;
using Mesh.Tests.Support;

namespace Mesh.Tests.Hosting;

/// <summary>A node that pbm can reach from outside does not start without authentication.</summary>
public sealed class PbmOptionsValidatorTests
{
    private const string Beyond = "mesh.node.name = node1\npetabridge.cmd.host = \"0.0.0.0\"\n";
    private const string Tls = "mesh.tls.directory = certs\n";

    [Theory]
    [InlineData("", "pbm-without-both.txt")]
    [InlineData(Tls, "pbm-without-token.txt")]
    [InlineData("mesh.operator", "pbm-without-tls.txt")]
    [InlineData("mesh.read", "pbm-without-both.txt")]
    public void WhatIsMissingIsToldWithTheLinesThatBringIt(string has, string golden) =>
        Golden.Lines(golden, TestDeployment.Faults(Beyond + (has is "" or Tls ? has : Token(has))));

    [Theory]
    [InlineData("petabridge.cmd.host = \"127.0.0.1\"")]
    [InlineData("petabridge.cmd.host = \"127.0.0.9\"")]
    [InlineData("petabridge.cmd.host = \"::1\"")]
    [InlineData("petabridge.cmd.host = localhost")]
    public void OnThisMachineNothingIsAskedFor(string host) => Assert.NotNull(TestDeployment.Options(host));

    [Theory]
    [InlineData("mesh.viewer")]
    [InlineData("mesh.operator")]
    public void WithBothItStarts(string scope) => Assert.Equal("0.0.0.0", TestDeployment.Options(Beyond + Tls + Token(scope)).Pbm.Host);

    private static string Token(string scope) =>
        $"mesh.access.tokens.anna {{ hashes = [\"{AccessToken.HashOf("anna")}\"], scopes = [{scope}] }}\n";
}

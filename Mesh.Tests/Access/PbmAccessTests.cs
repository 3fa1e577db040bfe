using Mesh.Administration;
using Mesh.Identity;
using Mesh.Inspection;
using Mesh.Tests.Support;

namespace Mesh.Tests.Access;

/// <summary>What a pbm session may do, for each way to connect.</summary>
public sealed class PbmAccessTests
{
    [Theory]
    [InlineData(false, false, null, PbmRole.None)]
    [InlineData(false, true, null, PbmRole.None)] // such as a viewer whose token was the last one, and has been removed
    [InlineData(true, false, null, PbmRole.None)]
    [InlineData(true, true, null, PbmRole.None)]
    [InlineData(true, true, "mesh.viewer", PbmRole.Viewer)]
    [InlineData(true, true, "mesh.operator", PbmRole.Operator)]
    [InlineData(true, true, "mesh.admin", PbmRole.None)]
    [InlineData(true, true, "mesh.invoke:*", PbmRole.None)]
    public void Judge_OtherUserOfThisMachine_NeedsAToken(bool anyTokens, bool cameWithToken, string? scope, PbmRole role) =>
        Assert.Equal(role, PbmAccess.Judge(true, anyTokens, cameWithToken, Bearer(scope), null).Role);

    [Theory]
    [InlineData("node", "mesh.operator", PbmRole.Operator)]
    [InlineData("operator", "mesh.operator", PbmRole.Operator)]
    [InlineData("viewer", "mesh.operator", PbmRole.Viewer)]
    [InlineData("node", "mesh.viewer", PbmRole.Viewer)]
    [InlineData("operator", "mesh.viewer", PbmRole.Viewer)]
    [InlineData("viewer", "mesh.viewer", PbmRole.Viewer)]
    [InlineData("viewer,operator", "mesh.operator", PbmRole.Operator)]
    [InlineData("cook", "mesh.operator", PbmRole.None)]
    [InlineData("operator", "mesh.read", PbmRole.None)]
    [InlineData("operator", null, PbmRole.None)]
    [InlineData(null, "mesh.operator", PbmRole.None)]
    public void BeyondItTheLesserOfCertificateAndTokenHolds(string? roles, string? scope, PbmRole role)
    {
        var certificate = roles is null ? null : new CertificateSubject("anna", [.. roles.Split(',')]);

        Assert.Equal(role, PbmAccess.Judge(false, true, true, Bearer(scope), certificate).Role);
        Assert.Equal(PbmRole.None, PbmAccess.Judge(false, true, false, null, certificate).Role);
        Assert.Equal(PbmRole.None, PbmAccess.Judge(false, false, false, null, certificate).Role); // the last token was removed
    }

    [Fact]
    public void ARefusalSaysWhatToDo()
    {
        Mentions.All(
            PbmAccess.Judge(true, true, false, null, null).Refusal,
            "pbm sent none",
            "mesh.access.tokens",
            "--token-file FILE",
            "PBM_TOKEN_FILE",
            "PBM_TOKEN",
            "older");
        Mentions.All(PbmAccess.Judge(true, true, true, null, null).Refusal, "token is unknown", "--token-file FILE");
        Mentions.All(
            PbmAccess.Judge(true, true, true, Bearer("mesh.read"), null).Refusal, "token of ci", "must have", "mesh.viewer", "mesh.operator");
        Mentions.All(
            PbmAccess.Judge(false, true, true, Bearer("mesh.operator"), new("anna", ["cook"])).Refusal,
            "certificate of anna (cook)",
            "must have",
            "node, operator or viewer");
        Assert.Equal(new(PbmRole.Viewer, "ci", null), PbmAccess.Judge(true, true, true, Bearer("mesh.viewer"), null));
    }

    private static Caller? Bearer(string? scope) => scope is null ? null : new Caller("ci", new ScopeSet([AccessScope.Parse(scope)!.Value]));
}

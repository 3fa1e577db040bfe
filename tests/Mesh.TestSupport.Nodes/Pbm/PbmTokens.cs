using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Identity;

namespace Mesh.Tests.Support;

/// <summary>Tokens for pbm, each in a file as a user has it.</summary>
internal sealed class PbmTokens : IDisposable
{
    private readonly TemporaryFile _viewer;
    private readonly TemporaryFile _operator;

    public PbmTokens()
    {
        (Viewer, Operator) = (AccessToken.New(), AccessToken.New());
        (_viewer, _operator) = (new TemporaryFile(Viewer + "\n"), new TemporaryFile(Operator + "\n"));
    }

    public string Viewer { get; }

    public string Operator { get; }

    /// <summary>The option that passes the viewer's token to pbm.</summary>
    public string AsViewer => $"--token-file {_viewer.Path}";

    /// <summary>The option that passes the operator's token to pbm.</summary>
    public string AsOperator => $"--token-file {_operator.Path}";

    /// <summary>The configuration of a node that knows both tokens.</summary>
    public string Hocon => $$"""
        mesh.access.tokens {
          vera { hashes = ["{{AccessToken.HashOf(Viewer)}}"], scopes = [mesh.viewer] }
          olga { hashes = ["{{AccessToken.HashOf(Operator)}}"], scopes = [mesh.operator] }
        }

        """;

    public ImmutableArray<TokenDefinition> All => [OfViewer(AccessScope.Viewer), OfOperator(AccessScope.Operator)];

    public TokenDefinition OfViewer(string scope) => Of("vera", Viewer, scope);

    public TokenDefinition OfOperator(string scope) => Of("olga", Operator, scope);

    public void Dispose()
    {
        _viewer.Dispose();
        _operator.Dispose();
    }

    private static TokenDefinition Of(string name, string token, string scope) =>
        new(name, [[.. Convert.FromHexString(AccessToken.HashOf(token))]], new ScopeSet([new(scope)]));
}

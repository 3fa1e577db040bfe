using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Identity;
using Mesh.Primitives;

namespace Mesh.Configuration;

/// <summary>Requires TLS and tokens for pbm where others can reach it, because it can remove nodes from the cluster.</summary>
internal static class PbmOptionsValidator
{
    private const string Host = "petabridge.cmd.host";
    private const string Tls = "mesh.tls";

    internal static void Check(SettingsReader settings, PbmOptions pbm, string name, TlsOptions tls, ImmutableArray<TokenDefinition> tokens)
    {
        if (!settings.AreValid(Host) || !pbm.IsExposed)
        {
            return;
        }

        var found = $"{Host} is {pbm.Host}, so other machines can reach the pbm port";
        if (tls.Files is null && settings.AreValid($"{Tls}.ca", $"{Tls}.certificate", $"{Tls}.key"))
        {
            settings.Fault(
                $"{found}, but TLS is not configured. Either listen on 127.0.0.1 (MESH_PBM_HOST=127.0.0.1), or configure TLS: create "
                + $"certificates with `pbm certs init -d certs` and `pbm certs node {name} -d certs`, and set mesh.tls.directory = certs "
                + "(MESH_TLS_DIRECTORY=certs).");
        }

        if (!AnyForPbm(tokens))
        {
            settings.Fault(
                $"{found}, but no access token for pbm is configured. Either listen on 127.0.0.1 (MESH_PBM_HOST=127.0.0.1), or configure a "
                + $"token with the scope {AccessScope.Operator} or {AccessScope.Viewer}: create the token with `pbm token NAME --scope "
                + $"{AccessScope.Operator} -d certs`, and start the node with --config certs/NAME.conf.");
        }
    }

    /// <summary>Whether one of these tokens gives access to pbm.</summary>
    internal static bool AnyForPbm(ImmutableArray<TokenDefinition> tokens) =>
        tokens.Any(token => token.Scopes.Allows(new(AccessScope.Viewer)));
}

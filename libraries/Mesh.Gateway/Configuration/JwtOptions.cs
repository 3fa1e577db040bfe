using System.Collections.Immutable;
using Mesh.Primitives;
using Microsoft.IdentityModel.Tokens;

namespace Mesh.Gateway.Configuration;

/// <summary>
/// The <c>mesh.gateway.jwt</c> section. One of <see cref="Authority"/>, <see cref="MetadataAddress"/> and <see cref="KeysFile"/>
/// is set, the others are empty.
/// </summary>
/// <param name="Authority">The identity provider, whose discovery document contains its keys and its issuer.</param>
/// <param name="MetadataAddress">The URL of that document, if it is not at the standard location.</param>
/// <param name="KeysFile">A JWKS file, for clusters that can't reach a provider.</param>
/// <param name="Issuer">The required issuer; empty for that of the discovery document.</param>
/// <param name="Audience">The required audience.</param>
/// <param name="ScopeClaim">The claim that contains the scopes.</param>
/// <param name="Forward">Whether upstreams receive the token as well.</param>
internal sealed record JwtOptions(
    string Authority, string MetadataAddress, string KeysFile, string Issuer, string Audience, string ScopeClaim, bool Forward)
{
    private const string Section = "mesh.gateway.jwt";

    /// <summary>The keys of the file; empty without one.</summary>
    internal ImmutableArray<SecurityKey> Keys { get; private init; } = [];

    internal static JwtOptions? Read(SettingsReader settings)
    {
        var options = new JwtOptions(
            Text(settings, "authority"),
            Text(settings, "metadata-address"),
            Text(settings, "keys"),
            Text(settings, "issuer"),
            Text(settings, "audience"),
            Text(settings, "scope-claim"),
            settings.Flag($"{Section}.forward"));
        string[] sources = [options.Authority, options.MetadataAddress, options.KeysFile];
        var given = sources.Count(source => source.Length > 0);
        if (given == 0 && options.Audience.Length == 0 && options.Issuer.Length == 0)
        {
            return null;
        }

        if (given != 1)
        {
            settings.Fault($"{Section} sets {given} of authority, metadata-address and keys; it must set exactly one of them.");
        }

        Require(settings, "audience", options.Audience, "the audience that JWTs for this gateway contain");
        Require(settings, "scope-claim", options.ScopeClaim, "the name of the claim that contains the scopes");
        RequireSecure(settings, "authority", options.Authority);
        RequireSecure(settings, "metadata-address", options.MetadataAddress);
        if (options.KeysFile.Length > 0)
        {
            Require(settings, "issuer", options.Issuer, "the issuer of the JWTs when the keys come from a file");
        }

        return options with { Keys = options.KeysFile.Length == 0 ? [] : ReadKeys(settings, options.KeysFile) };
    }

    private static string Text(SettingsReader settings, string key) => settings.Text($"{Section}.{key}");

    private static void Require(SettingsReader settings, string key, string value, string wanted)
    {
        if (value.Length == 0)
        {
            settings.Fault($"{Section}.{key}", "empty", wanted);
        }
    }

    /// <summary>Requires a secure URL: someone who can change the keys in transit can impersonate every caller.</summary>
    private static void RequireSecure(SettingsReader settings, string key, string value)
    {
        if (value.Length > 0
            && !(Uri.TryCreate(value, UriKind.Absolute, out var url)
                && (url.Scheme == Uri.UriSchemeHttps || (url.Scheme == Uri.UriSchemeHttp && url.IsLoopback))))
        {
            settings.Fault($"{Section}.{key}", Setting.Show(value), "an https:// URL, or http:// on a loopback address");
        }
    }

    private static ImmutableArray<SecurityKey> ReadKeys(SettingsReader settings, string file)
    {
        try
        {
            var keys = new JsonWebKeySet(File.ReadAllText(file)).GetSigningKeys()
                .Where(key => key is AsymmetricSecurityKey or JsonWebKey { Kty: "EC" or "RSA" })
                .ToImmutableArray();
            if (!keys.IsEmpty)
            {
                return keys;
            }

            settings.Fault($"{Section}.keys", Setting.Show(file), "a JWKS file with a public signing key (this file has none)");
        }
        catch (Exception fault)
            when (fault is IOException or UnauthorizedAccessException or ArgumentException or System.Text.Json.JsonException)
        {
            settings.Fault($"{Section}.keys", Setting.Show(file), $"a readable JWKS file ({fault.Message.TrimEnd('.')})");
        }

        return [];
    }
}

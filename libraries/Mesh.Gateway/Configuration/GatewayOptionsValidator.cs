using Mesh.Primitives;

namespace Mesh.Gateway.Configuration;

/// <summary>Validates settings of the gateway that depend on each other.</summary>
internal static class GatewayOptionsValidator
{
    private const string Anonymous = "mesh.gateway.anonymous";
    private const string Host = "mesh.gateway.host";
    private const string Http2Port = "mesh.gateway.http2-port";

    private const string Remedies =
        "mesh.access.tokens.NAME { hashes = [\"SHA-256 of a token, in hex\"], scopes = [\"mesh.invoke:*\", \"mesh.forward:*\", "
        + "\"mesh.read\"] } for callers with tokens; mesh.gateway.jwt { authority = \"https://...\", "
        + "audience = \"...\" } for callers with JWTs; or mesh.gateway.anonymous = on (MESH_GATEWAY_ANONYMOUS=on), "
        + "if everyone who can reach the port may have full access";

    internal static void Check(SettingsReader settings, GatewayOptions gateway)
    {
        var anyTokens = settings.Given.Keys.Any(key => key.StartsWith("mesh.access.tokens.", StringComparison.Ordinal));
        if (settings.AreValid(Host, Anonymous) && !anyTokens && gateway.Jwt is null && !gateway.IsOpen(anyTokens))
        {
            settings.Fault(gateway.Anonymous == Gateway.Configuration.Anonymous.Off
                ? $"{Anonymous} is off, but no tokens are configured, so no caller could use the gateway. "
                    + $"Add one of these settings: {Remedies}."
                : $"{Host} is {gateway.Host}, so other machines can reach the gateway, but no authentication is configured. "
                    + $"Use 127.0.0.1, or add one of these settings: {Remedies}.");
        }

        if (gateway is { Tls: not null, Http2Port: > 0 })
        {
            settings.Fault(Http2Port, gateway.Http2Port,
                "0 when mesh.gateway.tls is set, because mesh.gateway.port then also serves HTTP/2");
        }
    }
}

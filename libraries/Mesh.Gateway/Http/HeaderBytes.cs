using System.Text;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Mesh.Gateway.Http;

/// <summary>
/// Passes header values through byte for byte, in whatever encoding they are: in Latin-1 each byte is one character. Mesh's own headers
/// are UTF-8.
/// </summary>
internal static class HeaderBytes
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>The encoding of a header's values on the way to an instance and back.</summary>
    internal static Encoding EncodingOf(string header) => IsOwn(header) ? Encoding.UTF8 : Encoding.Latin1;

    /// <summary>Makes a server read and write headers this way. By default it refuses invalid UTF-8.</summary>
    internal static void Apply(KestrelServerOptions server)
    {
        server.RequestHeaderEncodingSelector = static header => IsOwn(header) ? null : Encoding.Latin1;
        server.ResponseHeaderEncodingSelector = static header => IsOwn(header) ? null : Encoding.Latin1;
    }

    /// <summary>Decodes the value of a caller's header: as UTF-8 if its bytes are valid UTF-8.</summary>
    internal static string TextOf(string value)
    {
        if (!value.Any(letter => letter > '\u007F') || value.Any(letter => letter > '\u00FF'))
        {
            return value;
        }

        try
        {
            return StrictUtf8.GetString(Encoding.Latin1.GetBytes(value));
        }
        catch (DecoderFallbackException)
        {
            return value;
        }
    }

    private static bool IsOwn(string header) => header.StartsWith(GatewayHeaders.Prefix, StringComparison.OrdinalIgnoreCase);
}

using System.Text;

namespace Mesh;

/// <summary>Validates keys. A key must be 1 to 1,024 bytes of UTF-8.</summary>
public static class RequestKey
{
    /// <summary>The maximum length of a key, in bytes of UTF-8.</summary>
    public const int MaxBytes = 1024;

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Validates a key. Returns an error message, or null if the key is valid.</summary>
    public static string? FaultOf(string key)
    {
        if (key.Length == 0)
        {
            return "the key is empty. A key must be 1 to 1,024 bytes of UTF-8.";
        }

        if (key.Length <= MaxBytes / 3 && !key.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF'))
        {
            return null; // cannot be too long, and has no surrogates that could be unpaired
        }

        try
        {
            var bytes = Strict.GetByteCount(key);
            return bytes <= MaxBytes ? null : $"the key has {bytes} bytes. A key must be 1 to 1,024 bytes of UTF-8.";
        }
        catch (EncoderFallbackException fault)
        {
            return $"the key has an unpaired surrogate at index {fault.Index}. A key must be valid Unicode.";
        }
    }
}

using System.Text;

namespace Mesh.Storage;

/// <summary>Identifies one key of a stored service.</summary>
/// <param name="Service">The service's name.</param>
/// <param name="Key">The key.</param>
internal readonly record struct DurableKey(string Service, string Key) : IComparable<DurableKey>
{
    /// <summary>
    /// The maximum size of the service name and the key together, in UTF-8. An entry of a PostgreSQL index is limited to 2,704 bytes.
    /// </summary>
    public const int MaxBytes = 2_048;

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Returns the reason why the key cannot be stored, or null if the key is valid.</summary>
    public string? Validate()
    {
        if (Service.Contains('\0') || Key.Contains('\0'))
        {
            return $"The key {ToString().Replace("\0", "\\0")} contains the character U+0000, which is not allowed in a stored key.";
        }

        try
        {
            var bytes = Strict.GetByteCount(Service) + Strict.GetByteCount(Key);
            return bytes <= MaxBytes
                ? null
                : $"A key of {Service} has {bytes} bytes, the service's name included; the maximum is {MaxBytes}. Use a shorter key.";
        }
        catch (EncoderFallbackException fault)
        {
            return $"A key of {Service} has an unpaired surrogate (U+{(int)fault.CharUnknown:X4}) at index {fault.Index}. A key must be "
                + "valid Unicode.";
        }
    }

    /// <inheritdoc/>
    public int CompareTo(DurableKey other)
    {
        var service = string.CompareOrdinal(Service, other.Service);
        return service != 0 ? service : string.CompareOrdinal(Key, other.Key);
    }

    /// <summary>Returns the form that logs and errors use: <c>account/anna</c>.</summary>
    public override string ToString() => $"{Service}/{Key}";
}

using System.Globalization;
using System.Text;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Converts the keys of entries to text whose order is the order of the keys. The text is a stored format.</summary>
/// <remarks>
/// An integer has 19 digits. A negative integer has a minus sign, followed by its distance from the lowest 64-bit integer. A time is in UTC.
/// </remarks>
internal static class EntryKeys
{
    public const int MaxBytes = 512;

    private const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss.fffffff'Z'";
    private const string DateFormat = "yyyy-MM-dd";

    private static readonly Type[] Types = [typeof(string), typeof(int), typeof(long), typeof(Guid), typeof(DateTimeOffset), typeof(DateOnly)];

    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    public static string SupportedTypes => "string, int, long, Guid, DateTimeOffset or DateOnly";

    public static bool Supports(Type type) => Types.Contains(type);

    /// <summary>Returns why text cannot be the key of an entry; null if it can.</summary>
    public static string? Validate(string text)
    {
        for (var rest = text.AsSpan(); !rest.IsEmpty;)
        {
            if (Rune.DecodeFromUtf16(rest, out var rune, out var length) != System.Buffers.OperationStatus.Done || rune.Value == 0)
            {
                return "it contains U+0000 or an unpaired surrogate";
            }

            rest = rest[length..];
        }

        var bytes = Encoding.UTF8.GetByteCount(text);
        return bytes > MaxBytes ? $"it has {bytes} bytes of UTF-8, and the maximum is {MaxBytes}" : null;
    }

    /// <exception cref="MeshException">The key is a string that cannot be stored.</exception>
    public static string ToText<TKey>(TKey key) => key switch
    {
        string text => Validate(text) is { } error ? throw MeshException.Refused("invalid-entry-key", $"The key of an entry is invalid: {error}.") : text,
        int number => ToText((long)number),
        long number => number >= 0 ? number.ToString("D19", Invariant) : $"-{(number - long.MinValue).ToString("D19", Invariant)}",
        Guid id => id.ToString("D"),
        DateTimeOffset time => time.UtcDateTime.ToString(TimeFormat, Invariant),
        DateOnly date => date.ToString(DateFormat, Invariant),
        _ => throw new ArgumentNullException(nameof(key)),
    };

    /// <exception cref="FormatException">The text was stored for another type of key.</exception>
    /// <exception cref="OverflowException">The text was stored for a larger type of integer.</exception>
    public static TKey Parse<TKey>(string text) => (TKey)(default(TKey) switch
    {
        int => checked((int)ParseInteger(text)),
        long => ParseInteger(text),
        Guid => Guid.ParseExact(text, "D"),
        DateTimeOffset => DateTimeOffset.ParseExact(text, TimeFormat, Invariant, DateTimeStyles.AssumeUniversal),
        DateOnly => DateOnly.ParseExact(text, DateFormat, Invariant),
        _ => (object)text,
    });

    /// <summary>Whether some key of a type is stored as that text.</summary>
    public static bool IsKey<TKey>(string text)
    {
        try
        {
            return ToText(Parse<TKey>(text)) == text;
        }
        catch (Exception exception) when (exception is FormatException or OverflowException)
        {
            return false;
        }
    }

    public static TextRange ToTextRange<TKey>(in KeyRange<TKey> keys)
        where TKey : notnull
    {
        var range = keys.Prefix is { } prefix ? TextRange.WithPrefix(ToText(prefix)) : TextRange.All;
        if (keys.Lower is var (lower, includesLower))
        {
            range = range with { From = includesLower ? ToText(lower) : TextRange.GetSuccessor(ToText(lower)) };
        }

        return keys.Upper is var (upper, includesUpper)
            ? range.Skip(includesUpper ? TextRange.GetSuccessor(ToText(upper)) : ToText(upper), isDescending: true)
            : range;
    }

    private static long ParseInteger(string text)
    {
        var digits = text.AsSpan(text.StartsWith('-') ? 1 : 0);
        var number = digits.Length == 19 ? long.Parse(digits, NumberStyles.None, Invariant) : throw new FormatException("The key is not an integer.");
        return digits.Length == text.Length ? number : number + long.MinValue;
    }
}

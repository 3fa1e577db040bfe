using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Mesh.Keys;

/// <summary>Converts values to bytes whose order is the order of the values. The names and the bytes are a stored format.</summary>
/// <param name="Name">Identifies the encoding in the store.</param>
/// <param name="OperandType">The type as which a query's value is read.</param>
/// <param name="Convert">Converts a value that is not null.</param>
internal sealed record IndexEncoding(string Name, Type OperandType, Func<object, byte[]> Convert)
{
    /// <summary>
    /// The maximum size of an ordered string. A longer string is truncated, and followed by its hash. Equality stays exact, but the order
    /// of such strings is arbitrary.
    /// </summary>
    public const int MaxOrderedBytes = 512;

    public const string SupportedTypes =
        "string, bool, an integer type, decimal, double, an enum, Guid, DateTime, DateTimeOffset, DateOnly, TimeOnly or TimeSpan";

    /// <summary>The bytes of null, which precede those of every value.</summary>
    public static byte[] Null { get; } = [0];

    /// <summary>The lower bound of all values that are not null.</summary>
    public static byte[] Lowest { get; } = [1];

    /// <summary>The exclusive upper bound of all values.</summary>
    public static byte[] End { get; } = [2];

    /// <summary>
    /// Whether the bytes have the order of the values. Enums are stored by name, so that adding or reordering their members does not
    /// invalidate the index.
    /// </summary>
    public bool IsOrdered => !OperandType.IsEnum;

    /// <summary>Whether the values are dates, times or durations.</summary>
    public bool IsTime => Name is "date-time" or "instant" or "date" or "time" or "duration";

    /// <summary>Returns the encoding of a member's type; null if the type cannot be indexed.</summary>
    public static IndexEncoding? Find(Type memberType, JsonSerializerOptions json)
    {
        var type = Nullable.GetUnderlyingType(memberType) ?? memberType;
        if (type.IsEnum)
        {
            return new("enum", type, value => EncodeText(JsonSerializer.SerializeToUtf8Bytes(value, type, json)));
        }

        return Type.GetTypeCode(type) switch
        {
            TypeCode.String => new("string", type, value => EncodeText(Encoding.UTF8.GetBytes((string)value))),
            TypeCode.Boolean => new("bool", type, value => [(bool)value ? (byte)1 : (byte)0]),
            (>= TypeCode.SByte and <= TypeCode.UInt64) or TypeCode.Decimal =>
                new("number", typeof(decimal), value => EncodeNumber(((IConvertible)value).ToDecimal(null))),
            TypeCode.Double => new("double", type, value => EncodeDouble((double)value)),
            TypeCode.DateTime => new("date-time", type, value => EncodeDateTime((DateTime)value)),
            _ when type == typeof(DateTimeOffset) => new("instant", type, value => EncodeInteger(((DateTimeOffset)value).UtcTicks)),
            _ when type == typeof(DateOnly) => new("date", type, value => EncodeInteger(((DateOnly)value).DayNumber)),
            _ when type == typeof(TimeOnly) => new("time", type, value => EncodeInteger(((TimeOnly)value).Ticks)),
            _ when type == typeof(TimeSpan) => new("duration", type, value => EncodeInteger(((TimeSpan)value).Ticks)),
            _ when type == typeof(Guid) => new("guid", type, value => ((Guid)value).ToByteArray(bigEndian: true)),
            _ => null,
        };
    }

    public byte[] Encode(object? value) => value is null ? Null : [1, .. Convert(value)];

    private static byte[] EncodeText(byte[] text) => text.Length <= MaxOrderedBytes ? text : [.. text.AsSpan(0, MaxOrderedBytes), .. SHA256.HashData(text)];

    private static byte[] EncodeDateTime(DateTime time) => EncodeInteger((time.Kind == DateTimeKind.Local ? time.ToUniversalTime() : time).Ticks);

    /// <summary>
    /// Encodes an integer. The first byte has the sign and the number of significant bytes, so that small numbers are short.
    /// </summary>
    private static byte[] EncodeInteger(Int128 number)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteInt128BigEndian(bytes, number);
        var significant = bytes.TrimStart(number < 0 ? (byte)0xFF : (byte)0);
        return [(byte)(number < 0 ? 0x7F - significant.Length : 0x80 + significant.Length), .. significant];
    }

    /// <summary>
    /// Encodes an integer or a decimal. Both share an encoding, so that a member can change to a wider type without a new index.
    /// </summary>
    private static byte[] EncodeNumber(decimal number)
    {
        var whole = decimal.Floor(number);
        return whole == number ? EncodeInteger((Int128)whole) : [.. EncodeInteger((Int128)whole), .. EncodeInteger((Int128)((number - whole) * 1e28m))];
    }

    private static byte[] EncodeDouble(double number)
    {
        // The addition turns -0 into 0. The constant NaN is negative on every processor, so it precedes all numbers.
        var bits = BitConverter.DoubleToInt64Bits(double.IsNaN(number) ? double.NaN : number + 0.0);
        return EncodeInteger(bits < 0 ? bits ^ long.MaxValue : bits);
    }
}

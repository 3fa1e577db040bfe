using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>Leaves a single value to the serializer's own converter. Not for null.</summary>
internal sealed class ConverterCodec<T>(JsonTypeInfo json) : JsonCodec<T>
{
    private readonly JsonConverter<T> _converter = (JsonConverter<T>)json.Converter;

    /// <summary>The serializer takes numbers in quotes. Their converters would throw, which takes long.</summary>
    private readonly bool _isNumber = typeof(T) == typeof(double) || typeof(T) == typeof(float) || typeof(T) == typeof(decimal);

    public override void Write(JsonScratch output, T value) => output.Append(value, _converter, json.Options);

    public override T Read(ref JsonCursor input)
    {
        var reader = new Utf8JsonReader(input.Rest);
        if (input.HasFailed || !reader.Read()
            || !(reader.TokenType == JsonTokenType.Number || (reader.TokenType == JsonTokenType.String && !_isNumber)))
        {
            input.Fail();
            return default!;
        }

        var value = _converter.Read(ref reader, typeof(T), json.Options)!;
        input.Advance((int)reader.BytesConsumed);
        return value;
    }
}

/// <summary>Copies text that needs neither escapes nor UTF-8; any other goes to the converter.</summary>
internal sealed class StringCodec(JsonTypeInfo json) : JsonCodec<string?>
{
    private static readonly SearchValues<byte> Plain =
        SearchValues.Create([.. Enumerable.Range(' ', '~' - ' ' + 1).Where(code => code is not ('"' or '\\')).Select(code => (byte)code)]);

    private readonly ConverterCodec<string> _any = new(json);

    /// <summary>Whether JSON has a text as it is.</summary>
    public static bool IsPlain(string text) => Ascii.IsValid(text) && !Encoding.ASCII.GetBytes(text).ContainsAnyExcept(Plain);

    public override void Write(JsonScratch output, string? value)
    {
        if (value is null)
        {
            output.AppendNull();
            return;
        }

        var room = output.Reserve(value.Length + 2);
        var text = room.Slice(1, value.Length);
        if (Ascii.FromUtf16(value, text, out _) != OperationStatus.Done || text.ContainsAnyExcept(Plain))
        {
            _any.Write(output, value);
            return;
        }

        room[0] = room[value.Length + 1] = (byte)'"';
        output.Advance(value.Length + 2);
    }

    public override string? Read(ref JsonCursor input)
    {
        if (input.Rest is not [(byte)'"', .. var text])
        {
            if (!input.TryTakeNull())
            {
                input.Fail();
            }

            return null;
        }

        var length = text.IndexOfAnyExcept(Plain);
        if (length < 0 || text[length] != '"')
        {
            return _any.Read(ref input);
        }

        input.Advance(length + 2);
        return string.Create(length, text[..length], static (chars, bytes) => Ascii.ToUtf16(bytes, chars, out _));
    }
}

internal sealed class BooleanCodec : JsonCodec<bool>
{
    public override void Write(JsonScratch output, bool value) => output.Append(value ? "true"u8 : "false"u8);

    public override bool Read(ref JsonCursor input)
    {
        var isTrue = input.TryTake("true"u8);
        if (!isTrue && !input.TryTake("false"u8))
        {
            input.Fail();
        }

        return isTrue;
    }
}

/// <summary>For whole numbers of up to 64 bits. A fraction or an exponent stays unread, and so fails what comes next.</summary>
internal sealed class IntegerCodec<T> : JsonCodec<T>
    where T : struct, IBinaryInteger<T>, IMinMaxValue<T>
{
    private const int LongestBytes = 20;
    private const int MostDigits = 19; // so many always fit into an ulong

    public override void Write(JsonScratch output, T value)
    {
        value.TryFormat(output.Reserve(LongestBytes), out var written, default, CultureInfo.InvariantCulture);
        output.Advance(written);
    }

    public override T Read(ref JsonCursor input)
    {
        var isNegative = input.TryTake('-');
        var text = input.Rest;
        var (digits, amount) = (0, 0UL);
        for (; digits < text.Length && digits <= MostDigits && char.IsAsciiDigit((char)text[digits]); digits++)
        {
            amount = (amount * 10) + (ulong)(text[digits] - '0');
        }

        var most = isNegative ? 0 - ulong.CreateTruncating(T.MinValue) : ulong.CreateTruncating(T.MaxValue);
        if (digits is 0 or > MostDigits || amount > most || (text[0] == '0' && (digits > 1 || isNegative)))
        {
            input.Fail();
            return default;
        }

        input.Advance(digits);
        return T.CreateTruncating(isNegative ? 0 - amount : amount);
    }
}

internal sealed class NullableCodec<T>(JsonCodec<T> inner) : JsonCodec<T?>
    where T : struct
{
    public override void Write(JsonScratch output, T? value)
    {
        if (value is { } some)
        {
            inner.Write(output, some);
        }
        else
        {
            output.AppendNull();
        }
    }

    public override T? Read(ref JsonCursor input) => input.TryTakeNull() ? null : inner.Read(ref input);
}

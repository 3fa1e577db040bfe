namespace Mesh.TypedServices;

/// <summary>
/// A fast path beside <see cref="System.Text.Json.JsonSerializer"/> for one type: it writes the same bytes, and reads those alone, with
/// members in their order and no white space. The serializer reads all else, and says what is wrong. Thread-safe.
/// </summary>
internal abstract class JsonCodec
{
    /// <summary>How many objects and arrays a value has within each other, at most.</summary>
    public int Depth { get; set; }

    /// <inheritdoc cref="JsonCodec{T}.Write"/>
    public abstract void WriteBoxed(JsonScratch output, object? value);

    /// <inheritdoc cref="JsonCodec{T}.Read"/>
    public abstract object? ReadBoxed(ref JsonCursor input);
}

/// <inheritdoc/>
internal abstract class JsonCodec<T> : JsonCodec
{
    /// <summary>Appends a value. If the serializer has to do that, it throws, or calls <see cref="JsonScratch.Fail"/>.</summary>
    public abstract void Write(JsonScratch output, T value);

    /// <summary>
    /// Takes a value. If the serializer has to do that, it throws, or calls <see cref="JsonCursor.Fail"/> and returns anything.
    /// </summary>
    public abstract T Read(ref JsonCursor input);

    public sealed override void WriteBoxed(JsonScratch output, object? value) => Write(output, (T)value!);

    public sealed override object? ReadBoxed(ref JsonCursor input) => Read(ref input);
}

/// <summary>
/// The JSON that a <see cref="JsonCodec"/> has not read yet. After a failure it is empty, so that all further reads fail, too.
/// </summary>
internal ref struct JsonCursor(ReadOnlySpan<byte> json)
{
    public ReadOnlySpan<byte> Rest { get; private set; } = json;

    public bool HasFailed { get; private set; }

    /// <summary>Whether all was read, and was as expected.</summary>
    public readonly bool IsComplete => Rest.IsEmpty && !HasFailed;

    public void Advance(int bytes) => Rest = Rest[bytes..];

    public void Fail()
    {
        Rest = default;
        HasFailed = true;
    }

    public bool TryTake(char expected)
    {
        if (Rest.IsEmpty || Rest[0] != expected)
        {
            return false;
        }

        Advance(1);
        return true;
    }

    public bool TryTake(ReadOnlySpan<byte> expected)
    {
        if (!Rest.StartsWith(expected))
        {
            return false;
        }

        Advance(expected.Length);
        return true;
    }

    public bool TryTakeNull() => TryTake("null"u8);

    public void Expect(char expected)
    {
        if (!TryTake(expected))
        {
            Fail();
        }
    }

    public void Expect(byte[] expected)
    {
        if (!TryTake(expected))
        {
            Fail();
        }
    }
}

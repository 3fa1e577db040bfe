using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>
/// Writes and reads a whole result or state: by its <see cref="JsonCodec"/> where that can, otherwise by the serializer. Thread-safe.
/// </summary>
/// <param name="options">The serializer's options.</param>
/// <param name="isStored">Whether the values are state or entries, which must come back with their comparers.</param>
internal sealed class ValueJson<T>(JsonSerializerOptions options, bool isStored = false)
{
    private readonly Lazy<ComparerCheck?>? _comparers = isStored ? new(() => ComparerCheck.Create(options.GetTypeInfo<T>())) : null;

    // Compiled at its first use, so that the start of a node does not wait for it.
    private readonly Lazy<JsonCodec<T>?> _codec = new(() => (JsonCodec<T>?)JsonCodecs.Of(options.GetTypeInfo<T>()));

    public JsonTypeInfo<T> Type { get; } = options.GetTypeInfo<T>();

    /// <summary>Returns a value as JSON.</summary>
    /// <param name="value">The value.</param>
    /// <param name="what">What it is, in case that it can't be written.</param>
    /// <exception cref="MeshException">JSON has no place for something in it; says for what.</exception>
    public byte[] Write(T value, string what = "the state")
    {
        var json = Serialize(value, what).Return();
        if (_comparers?.Value?.FindError(value) is { } error)
        {
            throw new MeshException("unwritable-value", $"{what} cannot be stored: {error}", Outcome.HandlerFailed, Reason.HandlerThrew);
        }

        return json;
    }

    /// <summary>Whether a value has certain JSON.</summary>
    /// <inheritdoc cref="Write"/>
    public bool Writes(T value, ReadOnlySpan<byte> expected)
    {
        var scratch = Serialize(value, "the state");
        var isSame = scratch.Written.SequenceEqual(expected);
        scratch.Release();
        return isSame;
    }

    /// <exception cref="JsonException">The JSON is no such value.</exception>
    public T Read(ReadOnlySpan<byte> json) => Read(json, out _);

    /// <summary>Reads a value that another version may have written, and applies <see cref="MemberRule"/>.</summary>
    /// <exception cref="JsonException">The JSON is no such value, or has a renamed member.</exception>
    public T ReadChecked(ReadOnlyMemory<byte> json)
    {
        var value = Read(json.Span, out var isExactMatch);
        if (!isExactMatch)
        {
            MemberRule.Check(json, Type);
        }

        return value;
    }

    /// <summary>Reads a value, and tells whether the JSON is known to have exactly the members that this build writes.</summary>
    /// <exception cref="JsonException">The JSON is no such value.</exception>
    public T Read(ReadOnlySpan<byte> json, out bool isExactMatch)
    {
        isExactMatch = false;
        if (_codec.Value is { } codec)
        {
            try
            {
                var input = new JsonCursor(json);
                var value = codec.Read(ref input);
                if (input.IsComplete)
                {
                    isExactMatch = true;
                    return value;
                }
            }
            catch (Exception)
            {
                // The serializer says where the fault is.
            }
        }

        return JsonSerializer.Deserialize(json, Type)!;
    }

    private JsonScratch Serialize(T value, string what)
    {
        var scratch = JsonScratch.Rent();
        if (_codec.Value is { } codec)
        {
            try
            {
                codec.Write(scratch, value);
                if (!scratch.HasFailed)
                {
                    return scratch;
                }
            }
            catch (Exception)
            {
                // The serializer says where the fault is.
            }

            scratch.Clear();
        }

        try
        {
            scratch.Serialize(value, Type);
            return scratch;
        }
        catch (Exception fault) when (UnwritableValue.Caused(fault))
        {
            throw new MeshException(
                "unwritable-value", UnwritableValue.Describe(what, value, Type, fault), Outcome.HandlerFailed, Reason.HandlerThrew, fault);
        }
    }
}

using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Contracts;

/// <summary>The values that travel with a call. Immutable.</summary>
/// <remarks>
/// The JSON is both a wire format and a stored format:
/// <c>{"identity":{"caller":{"tenant":"acme"}},"optional":{"correlation":{"id":"7"}}}</c>.
/// A context that is too large for this form is written as a <see cref="CompressedContext"/>.
/// </remarks>
internal sealed class RequestContext
{
    /// <summary>The maximum size of the JSON.</summary>
    public const int MaxBytes = 4 * 1024;

    private const string IdentitySection = "identity";
    private const string OptionalSection = "optional";

    /// <summary>Recently parsed contexts, by hash. A caller sends the same context with many calls.</summary>
    private static readonly RequestContext?[] Recent = new RequestContext?[1024];

    private readonly byte[] _json;
    private StrongBox<Guid>? _identity; // computed on first use

    private RequestContext(ImmutableArray<ContextValue> values, byte[] json) => (Values, _json) = (values, json);

    /// <summary>The values, sorted by name.</summary>
    public ImmutableArray<ContextValue> Values { get; }

    public ReadOnlySpan<byte> Json => _json;

    /// <summary>A cryptographic hash of the values that identify the caller; <see cref="Guid.Empty"/> if there are none.</summary>
    public Guid Identity => (_identity ??= new(HashIdentity())).Value;

    /// <summary>Returns a context with one value added or replaced.</summary>
    /// <exception cref="ArgumentException">The context would be too large.</exception>
    public static RequestContext Add(RequestContext? context, ContextValue value) =>
        Create(context is null ? [value] : Override(context.Values, [value]), value.Name);

    /// <summary>Returns the values of both contexts. A value of the second context replaces a value with the same name.</summary>
    /// <exception cref="ArgumentException">The context would be too large.</exception>
    public static RequestContext? Merge(RequestContext? context, RequestContext? overrides) => context is null || overrides is null
        ? context ?? overrides
        : Create(Override(context.Values, overrides.Values), overrides.Values[^1].Name);

    /// <summary>Reads a context. Returns null if the JSON is not a context, or is too large.</summary>
    public static RequestContext? Parse(ReadOnlySpan<byte> json)
    {
        if (json.Length > MaxBytes)
        {
            return null;
        }

        var hash = default(HashCode);
        hash.AddBytes(json);
        ref var slot = ref Recent[(uint)hash.ToHashCode() % Recent.Length];
        if (Volatile.Read(ref slot) is { } recent && json.SequenceEqual(recent._json))
        {
            return recent;
        }

        try
        {
            var values = ReadValues(json);
            if (values.FirstOrDefault(CompressedContext.IsCompressed) is { } compressed)
            {
                // A context that release 1.3 has stored can have values beside the compressed ones.
                values = Override(ReadValues(CompressedContext.Decompress(compressed)), values.Remove(compressed));
            }

            if (!values.All(value => NameSyntax.IsValid(value.Name) && !CompressedContext.IsCompressed(value)))
            {
                return null;
            }

            var context = new RequestContext(values, json.ToArray());
            Volatile.Write(ref slot, context);
            return context;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    public ContextValue? Find(string name)
    {
        foreach (var value in Values)
        {
            if (value.Name == name)
            {
                return value;
            }
        }

        return null;
    }

    /// <summary>Returns the JSON of the values, even if they are sent in compressed form.</summary>
    public byte[] ToReadableJson() => Write(Values);

    private static RequestContext Create(ImmutableArray<ContextValue> values, string addedName)
    {
        var json = Write(values);
        if (json.Length <= MaxBytes)
        {
            return new(values, json);
        }

        if (CompressedContext.Compress(json) is { } compressed && Write([compressed]) is { Length: <= MaxBytes } shorter)
        {
            return new(values, shorter);
        }

        throw new ArgumentException(
            $"The request context is too large: with '{addedName}' it has {json.Length} bytes as JSON. The maximum is {MaxBytes} bytes "
            + $"after compression, and {CompressedContext.MaxExpandedBytes} bytes before. Pass fewer claims, and ids instead of data.");
    }

    private static ImmutableArray<ContextValue> Override(ImmutableArray<ContextValue> values, ImmutableArray<ContextValue> overrides) =>
        Sort(values.Where(value => !overrides.Any(other => other.Name == value.Name)).Concat(overrides));

    private static ImmutableArray<ContextValue> ReadValues(ReadOnlySpan<byte> json)
    {
        var root = JsonElement.Parse(json);
        return Sort([.. ReadSection(root, IdentitySection), .. ReadSection(root, OptionalSection)]);
    }

    private static ImmutableArray<ContextValue> Sort(IEnumerable<ContextValue> values) =>
        [.. values.OrderBy(value => value.Name, StringComparer.Ordinal)];

    private static IEnumerable<ContextValue> ReadSection(JsonElement root, string name) => root.TryGetProperty(name, out var section)
        ? section.EnumerateObject().Select(member =>
            new ContextValue(member.Name, name == IdentitySection, JsonMarshal.GetRawUtf8Value(member.Value).ToArray()))
        : [];

    private static byte[] Write(ImmutableArray<ContextValue> values)
    {
        var json = JsonScratch.Rent();
        json.Append('{');
        var hasIdentity = WriteSection(json, "\"identity\":{"u8, values, identifiesCaller: true);
        WriteSection(json, hasIdentity ? ",\"optional\":{"u8 : "\"optional\":{"u8, values, identifiesCaller: false);
        json.Append('}');
        return json.Return();
    }

    /// <summary>Returns whether there was anything to write. Valid names need no escaping.</summary>
    private static bool WriteSection(JsonScratch json, ReadOnlySpan<byte> start, ImmutableArray<ContextValue> values, bool identifiesCaller)
    {
        var hasValues = false;
        Span<byte> name = stackalloc byte[NameSyntax.MaxLength];
        foreach (var value in values)
        {
            if (value.IdentifiesCaller == identifiesCaller)
            {
                json.Append(hasValues ? ","u8 : start);
                json.Append('"');
                json.Append(name[..Encoding.ASCII.GetBytes(value.Name, name)]);
                json.Append("\":"u8);
                json.Append(value.Json);
                hasValues = true;
            }
        }

        json.Append(hasValues ? "}"u8 : default);
        return hasValues;
    }

    private Guid HashIdentity()
    {
        var identifying = Values.RemoveAll(value => !value.IdentifiesCaller);
        return identifying.IsEmpty ? Guid.Empty : new Guid(SHA256.HashData(Write(identifying)).AsSpan(0, 16));
    }
}

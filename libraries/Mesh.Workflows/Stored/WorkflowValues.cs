using System.Collections.Concurrent;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Converts the application's values to JSON and back, with the application's options. Thread-safe.</summary>
internal sealed class WorkflowValues(JsonSerializerOptions json)
{
    public const int MaxBytes = WorkflowArguments.MaxBytes;

    private readonly ConcurrentDictionary<Type, string?> _typeErrors = new();
    private readonly ConcurrentDictionary<Type, ComparerCheck?> _comparers = new();

    /// <summary>A converter cannot take part in the resolution of references.</summary>
    private readonly JsonSerializerOptions _stable = json.ReferenceHandler is null
        ? new(json) { Converters = { new StableCollections() } }
        : json;

    public JsonSerializerOptions Json => json;

    /// <param name="what">The start of a sentence about the value, such as "The result of".</param>
    /// <param name="name">The name that completes it.</param>
    /// <param name="reason">The end of that sentence.</param>
    /// <param name="cause">The exception of the serializer.</param>
    public static WorkflowFaultException CreateUnreadable<T>(string what, string name, string reason, Exception? cause = null) => new(
        "unreadable-value",
        $"{what} '{name}' cannot be read as {TypeNames.Of(typeof(T))}{reason} Restore the type that was recorded.",
        cause);

    /// <summary>Returns why values of a type would not survive a round trip; null if they would.</summary>
    public string? ValidateType(Type type) =>
        _typeErrors.GetOrAdd(
            type, static (type, json) => new JsonTypeCheck(json, type.Assembly).FaultsOf(type, "it").FirstOrDefault(), json);

    /// <summary>Returns why a value cannot be stored, as the end of a sentence about the value; null if it can.</summary>
    public string? Validate(RawJson? value, int maxBytes = MaxBytes) =>
        value is null ? null : WorkflowArguments.Validate(value.Text, maxBytes, json);

    public RawJson? Write<T>(T value) => RawJson.FromText(JsonSerializer.Serialize(value, json.GetTypeInfo<T>()));

    /// <summary>Serializes a value that the workflow's own code has produced.</summary>
    /// <param name="value">The value.</param>
    /// <param name="what">The start of a sentence about the value, such as "The result of".</param>
    /// <param name="name">The name that completes it.</param>
    /// <param name="maxBytes">The maximum size.</param>
    /// <exception cref="WorkflowFaultException">The value cannot be stored.</exception>
    public RawJson? WriteChecked<T>(T value, string what, string name, int maxBytes = MaxBytes)
    {
        RawJson? written;
        try
        {
            written = Write(value);
        }
        catch (Exception exception) // converters and getters may throw anything
        {
            throw new WorkflowFaultException("unwritable-value", $"{what} '{name}' cannot be serialized as JSON.", exception);
        }

        return Validate(written, maxBytes) is { } error
            ? throw new WorkflowFaultException("value-too-large", $"{what} '{name}' {error}")
            : written;
    }

    /// <summary>Serializes the state of a loop, which must come back with its comparers.</summary>
    /// <exception cref="WorkflowFaultException">The value cannot be stored.</exception>
    public RawJson? WriteLoopState<T>(T state, string loop)
    {
        var written = WriteChecked(state, "The state of", loop);
        var check = _comparers.GetOrAdd(typeof(T), static (type, json) => ComparerCheck.Create(json.GetTypeInfo(type)), json);
        return check?.FindError(state) is { } error
            ? throw new WorkflowFaultException("unwritable-value", $"The state of '{loop}' cannot be stored: {error}")
            : written;
    }

    /// <summary>Serializes an argument of a caller.</summary>
    /// <param name="value">The value.</param>
    /// <param name="what">What the value is, such as "input".</param>
    /// <exception cref="MeshException">The value cannot be stored.</exception>
    public RawJson WriteArgument<T>(T value, string what)
    {
        var written = Write(value);
        WorkflowArguments.ThrowIfInvalid(written?.Text, what, typeof(T), json);
        return written!;
    }

    public T Read<T>(RawJson? value) => JsonSerializer.Deserialize(value?.Text ?? "null", json.GetTypeInfo<T>())!;

    /// <inheritdoc cref="WriteChecked" path="/param[not(@name='maxBytes')]"/>
    /// <summary>Deserializes a recorded value for the workflow's own code.</summary>
    /// <exception cref="WorkflowFaultException">The value does not fit the type.</exception>
    public T ReadChecked<T>(RawJson? value, string what, string name)
    {
        T read;
        MemberComparison? members;
        try
        {
            read = ReadInStableOrder<T>(value);
            members = value is { Text: ['{' or '[', ..] }
                ? MemberComparison.CompareValue(JsonMembers.TypeOf(json, typeof(T)), value.ToUtf8())
                : null;
        }
        catch (Exception exception) // constructors and converters may throw anything
        {
            throw CreateUnreadable<T>(what, name, ".", exception);
        }

        return members is { HasRenamedMembers: true }
            ? throw CreateUnreadable<T>(what, name, $", because a member was renamed. {members}")
            : read;
    }

    /// <summary>Whether two values differ at most in the order of members, dictionaries and sets.</summary>
    public bool AreEquivalent<T>(RawJson first, RawJson second)
    {
        var type = JsonMembers.TypeOf(json, typeof(T));
        return CanonicalJson.Format(first.ToElement(), type) == CanonicalJson.Format(second.ToElement(), type);
    }

    private T ReadInStableOrder<T>(RawJson? value)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(value?.Text ?? "null", _stable)!;
        }
        catch (Exception exception) when (exception is InvalidOperationException or NotSupportedException)
        {
            return Read<T>(value); // some attributes of a member, such as JsonNumberHandling, need the serializer's own converter
        }
    }
}

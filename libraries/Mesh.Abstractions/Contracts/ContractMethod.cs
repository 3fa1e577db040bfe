using System.Collections.Immutable;
using System.Reflection;
using System.Text;
using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>A method of a contract, as callers, services and documents need it.</summary>
/// <param name="Name">The name that calls carry, and that HTTP paths end with.</param>
/// <param name="Names">All names that the service answers to, that one first.</param>
/// <param name="Info">The method of the interface.</param>
/// <param name="IsReadOnly">Whether it changes nothing: see <see cref="ReadOnlyAttribute"/>.</param>
/// <param name="Parameters">What a call carries.</param>
/// <param name="Cancellation">The position of the cancellation token among the method's parameters; -1 for none.</param>
/// <param name="ResultType">The type of the result, or of a stream's items; null if there is none.</param>
internal sealed record ContractMethod(
    string Name,
    ImmutableArray<string> Names,
    MethodInfo Info,
    bool IsReadOnly,
    ImmutableArray<ContractParameter> Parameters,
    int Cancellation,
    Type? ResultType)
{
    /// <summary>The name as it travels.</summary>
    public ReadOnlyMemory<byte> NameBytes { get; } = Encoding.UTF8.GetBytes(Name);

    /// <summary>Whether it returns a <see cref="Task"/>, not a <see cref="ValueTask"/>.</summary>
    public bool ReturnsTask { get; } = typeof(Task).IsAssignableFrom(Info.ReturnType);

    /// <summary>Its place among the methods of its contract.</summary>
    public int Index { get; init; }

    /// <summary>JSON options for its arguments and its result.</summary>
    public required JsonSerializerOptions Json { get; init; }

    /// <summary>Writes and reads its arguments as JSON.</summary>
    public ArgumentsJson Arguments { get; } = new(Parameters);

    /// <summary>The format of its calls; null for JSON.</summary>
    public MeshFormatAttribute? Format { get; init; }

    /// <summary>Which events it takes; null for none.</summary>
    public EventMethod? On { get; init; }

    /// <summary>The attributes of the contract, of the interface that declares the method, and of the method, in that order.</summary>
    public ImmutableArray<object> Attributes { get; init; } = [];

    /// <summary>Whether HTTP callers must not call it. See <see cref="MeshInternalAttribute"/>.</summary>
    public bool IsInternal { get; init; }

    /// <summary>Whether Mesh has added the method for its own use. Its calls bypass the application's filters.</summary>
    public bool IsSystem => Name[0] == '$';

    /// <summary>Whether it returns a stream, which callers read part by part.</summary>
    public bool IsStream { get; } = IsStreamType(Info.ReturnType);

    /// <summary>
    /// Whether a service with this method accepts arguments in a format; an empty name means JSON, which is always accepted.
    /// </summary>
    public bool Takes(ReadOnlySpan<byte> format) => format.IsEmpty || (Format is not null && Ascii.Equals(format, Format.Name));

    /// <summary>Whether a type is an <see cref="IAsyncEnumerable{T}"/>.</summary>
    public static bool IsStreamType(Type type) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IAsyncEnumerable<>);
}

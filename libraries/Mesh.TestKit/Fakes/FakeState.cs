using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>
/// A fake <see cref="IState{T}"/> for unit tests that create a service with <c>new</c>. After a call, <see cref="Value"/> contains the
/// resulting state.
/// </summary>
/// <remarks>
/// Unlike a node, the fake does not roll back changes when a method throws. To test a rollback, use a <see cref="MeshTestCluster"/>.
/// </remarks>
/// <typeparam name="T">The state type.</typeparam>
public sealed class FakeState<T> : IState<T>
    where T : class, new()
{
    private readonly ComparerCheck? _comparers;
    private T? _value;

    /// <summary>Creates a fake with an optional initial state.</summary>
    /// <param name="value">The initial state, or null for a key without state.</param>
    /// <param name="configureJson">The delegate that your application passes to <see cref="MeshBuilder.ConfigureJson"/>, if any.</param>
    /// <exception cref="ArgumentException">
    /// <typeparamref name="T"/> does not survive a round trip through JSON, so a node would refuse the service.
    /// </exception>
    public FakeState(T? value = null, Action<JsonSerializerOptions>? configureJson = null)
    {
        var json = configureJson is null ? ContractJson.Options : ContractJson.With(configureJson);
        if (new JsonTypeCheck(json).ValidateStored(typeof(T), "the state").ToArray() is { Length: > 0 } faults)
        {
            throw new ArgumentException(string.Join(Environment.NewLine, faults));
        }

        (_comparers, _value) = (ComparerCheck.Create(json.GetTypeInfo<T>()), value);
    }

    /// <inheritdoc/>
    public T Value
    {
        get => _value ??= new();
        set
        {
            ArgumentNullException.ThrowIfNull(value);
            _value = _comparers?.FindError(value) is { } error ? throw new ArgumentException($"The state cannot be stored: {error}", nameof(value)) : value;
        }
    }

    /// <summary>Whether the service has called <see cref="DeleteKey"/>.</summary>
    public bool IsKeyDeleted { get; private set; }

    /// <inheritdoc/>
    public void Clear() => _value = null;

    /// <summary>
    /// Removes the state, and sets <see cref="IsKeyDeleted"/>. Fake reminders and events are separate objects, and do not change.
    /// </summary>
    public void DeleteKey() => (_value, IsKeyDeleted) = (null, true);
}

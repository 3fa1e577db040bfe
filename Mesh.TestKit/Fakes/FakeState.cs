using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>
/// The state of a key, for a test that creates a service with <c>new</c>. What the service has left is in <see cref="Value"/>.
/// </summary>
/// <remarks>
/// It is one object, also after a method that throws; a node would go on with the state from before. Tests with a
/// <see cref="MeshTestCluster"/> show that.
/// </remarks>
/// <typeparam name="T">See <see cref="IState{T}"/>.</typeparam>
public sealed class FakeState<T> : IState<T>
    where T : class, new()
{
    private T? _value;

    /// <summary>Creates the state of a key.</summary>
    /// <param name="value">What the key has; null for nothing yet.</param>
    /// <exception cref="ArgumentException">
    /// JSON can't bring back a <typeparamref name="T"/> as it was, so that no node would take the service.
    /// </exception>
    [SuppressMessage("ApiDesign", "RS0027", Justification = "It was released like this, before the one below.")]
    public FakeState(T? value = null)
        : this(value, ContractJson.Options)
    {
    }

    /// <summary>Creates the state of a key, for types that need more than the default JSON.</summary>
    /// <param name="value">What the key has; null for nothing yet.</param>
    /// <param name="configureJson">What the nodes give to <see cref="MeshBuilder.ConfigureJson"/>.</param>
    /// <exception cref="ArgumentException">
    /// JSON can't bring back a <typeparamref name="T"/> as it was, so that no node would take the service.
    /// </exception>
    public FakeState(T? value, Action<JsonSerializerOptions> configureJson)
        : this(value, ContractJson.With(configureJson))
    {
    }

    private FakeState(T? value, JsonSerializerOptions json)
    {
        if (new JsonTypeCheck(json).FaultsOf(typeof(T), "the state").ToArray() is { Length: > 0 } faults)
        {
            throw new ArgumentException(string.Join(Environment.NewLine, faults));
        }

        _value = value;
    }

    /// <inheritdoc/>
    public T Value
    {
        get => _value ??= new();
        set
        {
            ArgumentNullException.ThrowIfNull(value);
            _value = value;
        }
    }

    /// <summary>Whether the service has called <see cref="DeleteKey"/>.</summary>
    public bool IsKeyDeleted { get; private set; }

    /// <inheritdoc/>
    public void Clear() => _value = null;

    /// <summary>Removes the state, and sets <see cref="IsKeyDeleted"/>. Fake reminders and events are separate objects, and do not change.</summary>
    public void DeleteKey() => (_value, IsKeyDeleted) = (null, true);
}

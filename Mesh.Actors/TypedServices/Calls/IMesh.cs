using System.Diagnostics.CodeAnalysis;

namespace Mesh;

/// <summary>Calls typed services, wherever their keys are. Thread-safe.</summary>
/// <remarks>
/// The one that a service takes in its constructor knows the request that it works for: calls end by that request's deadline.
/// </remarks>
[SuppressMessage("Naming", "CA1716", Justification = "Get is a keyword of Visual Basic only inside of properties.")]
public interface IMesh
{
    /// <summary>Returns the service of a key. Nothing is sent before a method is called, and any number may be called.</summary>
    /// <remarks>
    /// A call that gets no result throws a <see cref="MeshException"/>, and an <see cref="OperationCanceledException"/> if its caller
    /// cancelled it.
    /// </remarks>
    /// <typeparam name="T">The contract: an interface with <see cref="MeshServiceAttribute"/>.</typeparam>
    /// <param name="key">1 to 1,024 bytes of UTF-8.</param>
    /// <exception cref="ArgumentException">The interface is no contract; lists every fault.</exception>
    T Get<T>(string key)
        where T : class;

    /// <inheritdoc cref="Get{T}(string)"/>
    /// <param name="key">1 to 1,024 bytes of UTF-8.</param>
    /// <param name="options">
    /// Settings of the calls. With a <see cref="RequestOptions.RequestId"/> only one call can be made, and repeated.
    /// </param>
    T Get<T>(string key, RequestOptions options)
        where T : class => throw new NotSupportedException($"{GetType()} takes no options.");
}

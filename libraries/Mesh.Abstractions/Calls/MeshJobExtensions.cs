using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Mesh;

/// <summary>Enqueues background jobs from code outside a stateful service.</summary>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in a required parameter.")]
public static class MeshJobExtensions
{
    /// <summary>Stores one background job. The task does not wait until the job has run.</summary>
    /// <remarks>
    /// This method calls <see cref="IMessages.Enqueue{T}(Func{T, ValueTask})"/> in <see cref="IMesh.SendAsync"/>, and throws their
    /// exceptions. Call those methods yourself to enqueue several jobs at once, or to set a <see cref="SendOptions.MessageId"/>.
    /// </remarks>
    /// <typeparam name="T">The contract of the service, which can be stateless or stateful.</typeparam>
    /// <param name="mesh">The node's client.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <param name="cancellationToken">Cancels the wait for the store. It does not cancel the job.</param>
    /// <returns>The job's ID, which is its key.</returns>
    [OverloadResolutionPriority(1)] // an async lambda fits Func<T, Task>, too
    public static async ValueTask<string> EnqueueAsync<T>(
        this IMesh mesh, Func<T, ValueTask> call, CancellationToken cancellationToken = default)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(mesh);
        var id = "";
        await mesh.SendAsync(messages => id = messages.Enqueue(call), options: default, cancellationToken).ConfigureAwait(false);
        return id;
    }

    /// <inheritdoc cref="EnqueueAsync{T}(IMesh, Func{T, ValueTask}, CancellationToken)"/>
    public static ValueTask<string> EnqueueAsync<T>(this IMesh mesh, Func<T, Task> call, CancellationToken cancellationToken = default)
        where T : class => mesh.EnqueueAsync<T>(service => new ValueTask(call(service)), cancellationToken);
}

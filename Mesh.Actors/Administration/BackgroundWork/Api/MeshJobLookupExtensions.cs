using Mesh.TypedServices;

namespace Mesh;

/// <summary>Finds and cancels jobs on behalf of the application's callers.</summary>
public static class MeshJobLookupExtensions
{
    /// <summary>Finds a job, or the record of its end, in the store.</summary>
    /// <remarks>
    /// <para>A chosen ID gets the caller's prefix. The send filters then see a message to the job's key, with the method <c>$findJob</c>.</para>
    /// <para>
    /// The result has no <see cref="MeshJob.Error"/> and no <see cref="MeshJob.Node"/>. It has <see cref="MeshJob.Arguments"/> only if this
    /// node offers the service, and the caller passes the method's <c>[Authorize]</c>.
    /// </para>
    /// </remarks>
    /// <typeparam name="T">The contract with which the job was enqueued.</typeparam>
    /// <param name="mesh">The <see cref="IMesh"/> of a node.</param>
    /// <param name="id">The ID that you have chosen, or that <c>Enqueue</c> has returned.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The job, or null if it is unknown. An unknown job may have run: its record may have expired, or was never written.</returns>
    /// <exception cref="ArgumentException">The contract or the ID is invalid.</exception>
    /// <exception cref="MeshException">A filter refuses the key, or the store is unavailable.</exception>
    /// <exception cref="InvalidOperationException">The caller has an identity, the ID was chosen, and no filter gives such IDs a prefix.</exception>
    /// <exception cref="NotSupportedException">This is a client outside the cluster, or your own implementation.</exception>
    public static async ValueTask<MeshJob?> FindJobAsync<T>(this IMesh mesh, string id, CancellationToken cancellationToken = default)
        where T : class
    {
        var (source, service) = GetSource<T>(mesh, id, nameof(FindJobAsync));
        return (MeshJob?)await source.ReadJobAsync(service, id, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Cancels a job in any state, outside any transaction, and signals the token of its running attempt.</summary>
    /// <remarks>
    /// A chosen ID gets the caller's prefix. This node's send filters then see a message to the job's key, with the method <c>$undefer</c>.
    /// This node must offer the service, and the caller must pass the <c>[Authorize]</c> of the job's method.
    /// The task does not wait for the method to return. Until then, the job stays running, and no newer job with its ID begins.
    /// </remarks>
    /// <typeparam name="T">The contract with which the job was enqueued.</typeparam>
    /// <param name="mesh">The <see cref="IMesh"/> of a node.</param>
    /// <param name="id">The ID that you have chosen, or that <c>Enqueue</c> has returned.</param>
    /// <param name="cancellationToken">Cancels the wait. The job may still be canceled.</param>
    /// <returns>False if the job is unknown, or has already ended.</returns>
    /// <exception cref="ArgumentException">The contract or the ID is invalid.</exception>
    /// <exception cref="MeshException">A filter or a policy refuses the caller, or the store is unavailable.</exception>
    /// <exception cref="InvalidOperationException">The caller has an identity, the ID was chosen, and no filter gives such IDs a prefix.</exception>
    /// <exception cref="NotSupportedException">This is a client outside the cluster, or your own implementation.</exception>
    public static async ValueTask<bool> CancelJobAsync<T>(this IMesh mesh, string id, CancellationToken cancellationToken = default)
        where T : class
    {
        var (source, service) = GetSource<T>(mesh, id, nameof(CancelJobAsync));
        return await source.CancelJobAsync(service, id, cancellationToken).ConfigureAwait(false);
    }

    private static (IJobSource Source, string Service) GetSource<T>(IMesh mesh, string id, string operation)
    {
        ArgumentNullException.ThrowIfNull(mesh);
        ArgumentNullException.ThrowIfNull(id);
        var source = mesh as IJobSource ?? throw new NotSupportedException($"{mesh.GetType()} does not implement {operation}.");
        var (contract, errors) = ServiceContract.Of(typeof(T), source.Json);
        var service = contract?.Name ?? throw new ArgumentException(string.Join(Environment.NewLine, errors), nameof(T));
        return (source, service);
    }
}

using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>An <see cref="IMesh"/> that supports <c>FindJobAsync</c> and <c>CancelJobAsync</c>.</summary>
internal interface IJobSource
{
    JsonSerializerOptions Json { get; }

    /// <summary>Returns a <c>MeshJob</c> or null. That type belongs to <c>Mesh.Actors</c>, as the type of its error does.</summary>
    ValueTask<object?> ReadJobAsync(string service, string id, CancellationToken cancellationToken);

    /// <summary>Returns false if the job is unknown, or has ended.</summary>
    ValueTask<bool> CancelJobAsync(string service, string id, CancellationToken cancellationToken);
}

using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>An <see cref="IMesh"/> that supports <c>FindJobAsync</c>.</summary>
internal interface IJobSource
{
    JsonSerializerOptions Json { get; }

    /// <summary>Returns a <c>MeshJob</c> or null. That type belongs to <c>Mesh.Actors</c>, as the type of its error does.</summary>
    ValueTask<object?> ReadJobAsync(string service, string id, CancellationToken cancellationToken);
}

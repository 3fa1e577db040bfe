using Mesh.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Mesh;

/// <summary>Adds EF Core contexts to a node.</summary>
public static class MeshDbExtensions
{
    /// <summary>
    /// Lets the node's services take <see cref="IMeshDb{TContext}"/>, and write the context's tables in the commit of their key.
    /// </summary>
    /// <remarks>
    /// Register the context in the container as usual, before or after this call. A stateful service must take
    /// <see cref="IMeshDb{TContext}"/> to write through the context of its scope. The context behaves as before in stateless services, and
    /// outside of Mesh. In workflow steps, its connections count toward the node's budget.
    /// </remarks>
    /// <typeparam name="TContext">A context that uses Npgsql, and the database that stores Mesh's state.</typeparam>
    /// <param name="mesh">The node's builder.</param>
    public static MeshBuilder UseDbContext<TContext>(this MeshBuilder mesh)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(mesh);

        if (mesh.Features.Find<DbContextFeature>() is not { } feature)
        {
            feature = new();
            mesh.AddFeature(feature).Extensions.Add(feature);
        }

        feature.Add<TContext>();
        return mesh;
    }
}

using Microsoft.EntityFrameworkCore;

namespace Mesh;

/// <summary>
/// Gives a service a <see cref="DbContext"/> whose changes are stored in the key's commit, together with the state, the messages and the
/// reply. Take it in the service's constructor, and register it with <see cref="MeshDbExtensions.UseDbContext{TContext}"/>.
/// </summary>
/// <remarks>
/// Mesh saves the tracked changes after the method has returned. If the method throws, nothing is stored. <c>BeginTransaction</c> creates a
/// savepoint. The context must use the PostgreSQL database that stores Mesh's state.
/// </remarks>
/// <typeparam name="TContext">The application's context.</typeparam>
public interface IMeshDb<out TContext>
    where TContext : DbContext
{
    /// <summary>
    /// The context of the request's scope. Other dependencies of the same request that take the context get this object too.
    /// </summary>
    TContext Context { get; }
}

using System.Diagnostics.CodeAnalysis;

namespace Mesh;

/// <summary>
/// A level of defaults, which is the list of settings that one release recommends. A released level never changes, so an upgrade of Mesh
/// does not change your application's defaults. See <see cref="MeshBuilder.UseDefaults"/>.
/// </summary>
public enum MeshDefaults
{
    /// <summary>
    /// The defaults of Mesh 1.9. A rollback restores a key's state, and a retry delivers each send that has no message ID. Deleting a key
    /// cancels its job and its delayed messages, and a canceled workflow stays canceled. <c>AddAuthorization</c> also checks the calls of
    /// workflows, sends without a user, and authentication schemes. A call that has waited one second behind other calls is rejected as
    /// overloaded, and a replica with a starved thread pool stays a member. A job waits for a node that knows its arguments, a delayed
    /// message can be replaced until it has run, and a context that shows a rolled-back change cannot send. A schedule waits for
    /// its abandoned run, and the leases of jobs follow the clock of the database. A replica answers a read-only call from the key's row.
    /// Canceling a running job also cancels the job that its attempt enqueues under its own ID, and canceling a workflow also removes
    /// its delayed starts.
    /// </summary>
    [SuppressMessage("Naming", "CA1707", Justification = "The underscore separates the parts of a version.")]
    V1_9 = 1,
}

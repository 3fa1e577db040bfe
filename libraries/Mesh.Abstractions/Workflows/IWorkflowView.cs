using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>
/// Gives a workflow's contract a view: a value that the workflow's method sets, callers read, and
/// <c>mesh.Query&lt;TContract, TView&gt;()</c> filters by its members that have <see cref="IndexedAttribute"/>.
/// </summary>
/// <typeparam name="TView">The view, of at most 32 KiB as JSON.</typeparam>
[DeclaresView]
public interface IWorkflowView<TView>
    where TView : class
{
    /// <summary>Returns the view that the method has set last, also after the instance has ended; null if there is none.</summary>
    [ReadOnly]
    [MeshMethod("view")]
    ValueTask<TView?> GetViewAsync();
}

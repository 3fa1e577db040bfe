namespace Mesh.Fuzz.Targets;

/// <summary>Gets the results of operations that must not wait, because everything that they need is there.</summary>
internal static class Immediate
{
    /// <summary>Returns the result of an operation, which must have completed.</summary>
    public static T Of<T>(ValueTask<T> task)
    {
        FindingException.ThrowUnless(task.IsCompleted, "something waits for what is there");
        return task.GetAwaiter().GetResult();
    }
}

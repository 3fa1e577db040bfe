namespace Mesh.Workflows;

/// <summary>A call whose caller waits for the workflow's answer. The caller gets the answer after the instance's next commit.</summary>
/// <remarks>Answer a request once, in the workflow's own code. A second answer, or an answer inside a step, blocks the instance.</remarks>
/// <typeparam name="TRequest">The parameter type of the contract's method.</typeparam>
/// <typeparam name="TResult">The result of the contract's method.</typeparam>
public interface IWorkflowRequest<out TRequest, in TResult>
{
    /// <summary>The argument of the call.</summary>
    TRequest Value { get; }

    /// <summary>Whether the request has been replied to or refused.</summary>
    bool IsAnswered { get; }

    /// <summary>Makes the call return a result.</summary>
    /// <param name="result">The result, of at most 128 KiB as JSON.</param>
    void Reply(TResult result);

    /// <summary>
    /// Makes the call throw a refusal with the code, the message and the details of an exception. The instance continues.
    /// </summary>
    /// <param name="refusal">The exception, such as that of a step.</param>
    void Refuse(MeshException refusal);

    /// <summary>Makes the call throw a refusal. The instance continues.</summary>
    /// <inheritdoc cref="MeshException.Refused(string, string)" path="/param"/>
    void Refuse(string code, string text) => Refuse(MeshException.Refused(code, text));
}

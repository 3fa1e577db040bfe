using System.Globalization;

namespace Mesh.Contracts;

/// <summary>Chooses the exception of a chain that explains a failure. Pure.</summary>
/// <remarks>
/// That is usually the innermost exception. The exceptions inside a timeout or a cancellation, such as an aborted socket read, are only
/// its consequences.
/// </remarks>
internal static class RootCause
{
    /// <summary>Returns the type and the message of the root cause; null if the chain has only cancellations.</summary>
    /// <param name="chain">The exceptions, outermost first.</param>
    public static string? Describe(List<Exception> chain)
    {
        var timeout = chain.FindIndex(link => link is TimeoutException);
        if (timeout > 0 && chain[timeout].InnerException is not null && chain[timeout - 1] is OperationCanceledException cancellation)
        {
            return Format(chain[timeout], cancellation.ReadMessage()); // HttpClient names its Timeout only in the outer exception
        }

        var root = timeout >= 0
            ? chain[timeout]
            : chain.TakeWhile(link => link is not OperationCanceledException).LastOrDefault(link => link is not AggregateException)
                ?? chain.FindLast(link => link is not OperationCanceledException);
        return root is null ? null : Format(root, root.ReadMessage());
    }

    private static string Format(Exception root, string message)
    {
        var status = root is HttpRequestException { StatusCode: { } code } ? ((int)code).ToString(CultureInfo.InvariantCulture) : "";
        var missingStatus = message.Contains(status, StringComparison.Ordinal) ? "" : $"Status {status}. ";
        return $"{root.GetType().Name}: {missingStatus}{message.TrimStart()}";
    }
}

using System.Text;

namespace Mesh;

/// <summary>Reads an exception that the application's code has thrown. No member throws or hangs, whatever the exception does.</summary>
/// <remarks>
/// <c>Message</c>, <c>StackTrace</c> and <c>ToString</c> are virtual, so they can throw or return null. They can also call themselves for
/// each inner exception, which overflows the stack if the inner exceptions are very deep or form a cycle.
/// </remarks>
internal static class ExceptionText
{
    private const int MaxDepth = 100;

    /// <summary>Returns the exception and its inner exceptions, outermost first. A cycle ends before its first repetition.</summary>
    public static IEnumerable<Exception> GetChain(this Exception? exception)
    {
        var seen = new HashSet<Exception>(ReferenceEqualityComparer.Instance);
        for (; exception is not null && seen.Add(exception); exception = exception.InnerException)
        {
            yield return exception;
        }
    }

    /// <summary>Returns the message as valid Unicode, or a placeholder.</summary>
    public static string ReadMessage(this Exception exception) => FindMessage(exception) ?? "(no readable message)";

    /// <summary>Returns null if there is no stack trace, or if it cannot be read.</summary>
    public static string? ReadStackTrace(this Exception exception) => IsTooDeep(exception) ? null : Read(() => exception.StackTrace);

    /// <summary>Returns the result of <c>ToString</c>, or otherwise what is readable of the outermost and the innermost exception.</summary>
    public static string ReadAll(this Exception exception)
    {
        if (!IsTooDeep(exception) && Read(exception.ToString) is { } text)
        {
            return text;
        }

        var innermost = exception.GetChain().Last();
        return ReferenceEquals(innermost, exception) ? Describe(exception) : $"{Describe(exception)}\n ---> {Describe(innermost)}";

        static string Describe(Exception link) => $"{link.GetType().FullName}: {link.ReadMessage()}\n{link.ReadStackTrace()}".TrimEnd();
    }

    /// <summary>Returns whether code that takes no precautions, such as a log provider, can format the exception.</summary>
    public static bool IsPrintable(this Exception exception) =>
        !IsTooDeep(exception) && FindMessage(exception) is not null && Read(exception.ToString) is not null;

    /// <summary>Returns whether the inner exceptions, including those of an <see cref="AggregateException"/>, have too many levels.</summary>
    public static bool IsTooDeep(this Exception exception)
    {
        Exception[] level = [exception];
        for (var depth = 0; depth < MaxDepth && level.Length > 0; depth++)
        {
            level = [.. level.SelectMany(GetInner).Distinct<Exception>(ReferenceEqualityComparer.Instance)];
        }

        return level.Length > 0;

        static IEnumerable<Exception> GetInner(Exception outer) => outer switch
        {
            AggregateException aggregate => aggregate.InnerExceptions,
            { InnerException: { } inner } => [inner],
            _ => [],
        };
    }

    private static string? FindMessage(Exception exception) =>
        Read(() => IsTooDeep(exception) && OverridesMessage(exception) ? null : exception.Message);

    private static bool OverridesMessage(Exception exception) =>
        exception.GetType().GetProperty(nameof(Exception.Message))?.DeclaringType != typeof(Exception);

    private static string? Read(Func<string?> read)
    {
        try
        {
            return read() is { } text ? Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) : null; // replaces unpaired surrogates
        }
        catch (Exception) // an override may throw anything
        {
            return null;
        }
    }
}

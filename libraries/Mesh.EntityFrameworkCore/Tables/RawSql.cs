using System.Text.RegularExpressions;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Recognizes statements in the application's SQL by their keywords. Pure.</summary>
internal static partial class RawSql
{
    [GeneratedRegex("""--[^\n]*|/\*.*?\*/|'[^']*'|(?<name>"[^"]*")""", RegexOptions.Singleline)]
    private static partial Regex CommentOrQuotation { get; }

    [GeneratedRegex(@"^\s*($|(set|reset|select\s+set_config)\b)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Setting { get; }

    [GeneratedRegex(@"\b((insert|merge)\s+into|delete\s+from|update(\s+[\w.]+){1,4}\s+set)\b", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Change { get; }

    /// <summary>Whether each statement only changes a setting of the connection.</summary>
    public static bool HasOnlySettings(string sql) => RemoveText(sql).Split(';').All(Setting.IsMatch);

    /// <summary>Whether a query has an <c>INSERT</c>, <c>UPDATE</c>, <c>DELETE</c> or <c>MERGE</c>, also in its <c>WITH</c> clause.</summary>
    public static bool ChangesRows(string sql) => Change.IsMatch(RemoveText(sql));

    private static string RemoveText(string sql) => CommentOrQuotation.Replace(sql, match => match.Groups["name"].Success ? "name" : " ");
}

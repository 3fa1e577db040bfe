using System.Linq.Expressions;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Query;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Tags each query that contains raw SQL, because that SQL may write or lock rows.</summary>
/// <remarks>EF Core reports raw SQL as a LINQ query if it has a query filter, or an operator such as <c>Single</c>.</remarks>
internal sealed class RawSqlTagger : ExpressionVisitor, IQueryExpressionInterceptor
{
    public const string Tag = "Mesh: raw SQL";

    private static readonly MethodInfo TagWith =
        new Func<IQueryable<object>, string, IQueryable<object>>(EntityFrameworkQueryableExtensions.TagWith).Method
            .GetGenericMethodDefinition();

    public static RawSqlTagger Instance { get; } = new();

    public Expression QueryCompilationStarting(Expression queryExpression, QueryExpressionEventData eventData) => Visit(queryExpression);

    // Both types are internal to EF Core.
    protected override Expression VisitExtension(Expression node) =>
        node is QueryRootExpression root && root.GetType().Name is "FromSqlQueryRootExpression" or "SqlQueryRootExpression"
            ? AddTag(root, root.ElementType)
            : base.VisitExtension(node);

    // The application's tags stay first, because its interceptors can look for them at the start of the SQL.
    protected override Expression VisitMethodCall(MethodCallExpression node)
    {
        var visited = base.VisitMethodCall(node);
        return visited != node && node.Method.DeclaringType == typeof(EntityFrameworkQueryableExtensions)
            && node.Method.Name is nameof(EntityFrameworkQueryableExtensions.TagWith)
            ? AddTag(node, node.Method.GetGenericArguments()[0])
            : visited;
    }

    private static MethodCallExpression AddTag(Expression query, Type elementType) =>
        Expression.Call(TagWith.MakeGenericMethod(elementType), query, Expression.Constant(Tag));
}

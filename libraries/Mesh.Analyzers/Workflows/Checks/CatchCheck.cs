using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Finds a catch block that waits for the exception of a step. The method gets a <c>MeshException</c> in its place.</summary>
internal sealed class CatchCheck(SourceCode code, Action<Finding> report)
{
    private static readonly ImmutableHashSet<string> OfInputOrOutput =
    [
        "System.IO.IOException", "System.Net.Http.HttpRequestException", "System.Net.WebException", "System.Net.Mail.SmtpException",
        "System.Net.Sockets.SocketException", "System.Data.Common.DbException", "System.TimeoutException",
    ];

    /// <summary>The exceptions that operations throw, and their base types.</summary>
    private static readonly ImmutableHashSet<string> OfOperations =
    [
        "System.Object", "System.Exception", "System.SystemException", "System.OperationCanceledException",
        "System.Threading.Tasks.TaskCanceledException", "Mesh.MeshException",
    ];

    private readonly HashSet<ISymbol> _created = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ISymbol> _libraries = new(SymbolEqualityComparer.Default);

    /// <summary>Records an object that is created outside steps, and that the method may therefore throw.</summary>
    public void AddCreated(INamedTypeSymbol type) => _created.UnionWith(type.GetSelfAndBaseTypes().Select(part => part.OriginalDefinition));

    /// <summary>Records a member that is used outside steps. Its library may throw any of its exceptions.</summary>
    public void AddUsed(ISymbol member)
    {
        if (!code.Declares(member) && member.ContainingAssembly is { } library)
        {
            _libraries.Add(library);
        }
    }

    /// <summary>Checks a try statement whose body has started an operation.</summary>
    public void Check(ITryOperation attempt)
    {
        foreach (var clause in attempt.Catches)
        {
            if (clause.ExceptionType is INamedTypeSymbol type && !MayBeThrown(type))
            {
                // Not the whole block, which may have findings of its own.
                report(new(WorkflowRules.UnreachableCatch, clause.Syntax.GetFirstToken().GetLocation(), type.Name));
            }
        }
    }

    private bool MayBeThrown(INamedTypeSymbol type)
    {
        if (OfOperations.Contains(type.GetFullName()) || _created.Contains(type.OriginalDefinition))
        {
            return true;
        }

        return !type.GetSelfAndBaseTypes().Any(part => OfInputOrOutput.Contains(part.GetFullName()))
            && (type.GetFullName().StartsWith("System.", StringComparison.Ordinal) || _libraries.Contains(type.ContainingAssembly));
    }
}

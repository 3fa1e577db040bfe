using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Finds what a step, or a round of a loop, does with the variables around it.</summary>
/// <param name="function">The lambda or local function of the step or the round.</param>
internal sealed class CaptureCheck(IMethodSymbol function)
{
    public const string UseState = "Pass the value on in the loop's state";
    public const string UseRoundContext = "Use the context that the round gets as its first parameter";
    public const string UseStepToken = "Use step.CancellationToken, and pass the workflow's token to StepAsync";
    public const string CallOutsideStep = "Call it before or after the step, and pass values in variables";

    private static readonly ImmutableHashSet<string> CollectionChanges =
        ["Add", "AddRange", "TryAdd", "Insert", "Remove", "RemoveAt", "Clear", "Enqueue", "Dequeue", "Push", "Pop"];

    public IEnumerable<Finding> CheckStep(IOperation body)
    {
        foreach (var operation in body.Descendants())
        {
            foreach (var changed in FindChanged(operation))
            {
                yield return new(WorkflowRules.ChangeInStep, operation, changed.Name);
            }

            if (FindCaptured(operation) is not { } variable)
            {
                continue;
            }

            if (operation.Type.IsContext() && !IsKey(operation.Parent))
            {
                yield return new(WorkflowRules.WorkflowObjectInStep, operation, variable.Name, CallOutsideStep);
            }
            else if (operation.Type.Is("System.Threading", "CancellationToken"))
            {
                yield return new(WorkflowRules.WorkflowObjectInStep, operation, variable.Name, UseStepToken);
            }
        }
    }

    public IEnumerable<Finding> CheckRound(IOperation operation)
    {
        if (operation is IAnonymousFunctionOperation lambda && lambda.Symbol.IsStep())
        {
            return [];
        }

        if (IsKey(operation))
        {
            return [];
        }

        if (FindChanged(operation).FirstOrDefault() is { } changed)
        {
            return [new(WorkflowRules.CaptureInLoop, operation, $"change '{changed.Name}'", UseState)];
        }

        return FindCaptured(operation) switch
        {
            { } outer when operation.Type.IsContext() =>
                [new(WorkflowRules.CaptureInLoop, operation, $"use the outer '{outer.Name}'", UseRoundContext)],
            { } variable when !IsReadOnly(operation.Type) =>
                [new(WorkflowRules.CaptureInLoop, operation, $"use the mutable '{variable.Name}'", $"{UseState}, or give it a read-only type")],
            _ => operation.ChildOperations.SelectMany(CheckRound),
        };
    }

    /// <summary>The key of an instance never changes, so steps and rounds can read it from any context.</summary>
    private static bool IsKey(IOperation? operation) =>
        operation is IPropertyReferenceOperation { Property.Name: "Key", Instance: { } instance } && instance.Type.IsContext();

    private static bool IsReadOnly(ITypeSymbol? type) => type is null || type.IsValueType || type.IsRecord || type.SpecialType == SpecialType.System_String
        || type.Name.StartsWith("IReadOnly", StringComparison.Ordinal)
        || type.ContainingNamespace?.ToDisplayString() is "System.Collections.Immutable" or "System.Collections.Frozen";

    private IEnumerable<ISymbol> FindChanged(IOperation operation)
    {
        IEnumerable<IOperation?> targets = operation switch
        {
            IAssignmentOperation { Target: ITupleOperation tuple } => tuple.Elements,
            IAssignmentOperation assignment => [assignment.Target],
            IIncrementOrDecrementOperation increment => [increment.Target],
            IArgumentOperation { Parameter.RefKind: RefKind.Ref or RefKind.Out } argument => [argument.Value],
            IInvocationOperation call when CollectionChanges.Contains(call.TargetMethod.Name)
                && call.Instance?.Type?.ContainingNamespace?.ToDisplayString() is "System.Collections.Generic" or "System.Collections.Concurrent" =>
                [call.Instance],
            _ => [],
        };
        return targets.Select(target => FindOwnMember(target) ?? FindRoot(target)).OfType<ISymbol>();
    }

    private static ISymbol? FindOwnMember(IOperation? target) =>
        target is IMemberReferenceOperation { Instance: IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance } } member
            ? member.Member
            : null;

    /// <summary>Returns the captured variable at the start of an expression such as <c>order.Lines[0]</c>.</summary>
    private ISymbol? FindRoot(IOperation? operation) => operation switch
    {
        IMemberReferenceOperation member => FindRoot(member.Instance),
        IArrayElementReferenceOperation element => FindRoot(element.ArrayReference),
        _ => FindCaptured(operation),
    };

    /// <summary>A parameter of a primary constructor is an injected service, and not a variable.</summary>
    private ISymbol? FindCaptured(IOperation? operation)
    {
        ISymbol? variable = operation switch
        {
            ILocalReferenceOperation { Local.IsConst: false } local => local.Local,
            IParameterReferenceOperation { Parameter.ContainingSymbol: not IMethodSymbol { MethodKind: MethodKind.Constructor } } parameter => parameter.Parameter,
            _ => null,
        };
        for (var owner = variable?.ContainingSymbol; owner is not null; owner = owner.ContainingSymbol)
        {
            if (SymbolEqualityComparer.Default.Equals(owner, function))
            {
                return null;
            }
        }

        return variable;
    }
}

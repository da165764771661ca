# needs: node.sh
# lookup NAME: prints a parameter. Returns 3 if it is missing, 1 on other errors.
lookup() {
  local answer
  answer=$(ssm GetParameter "{\"Name\":\"$1\",\"WithDecryption\":true}") && { json_field Value <<<"$answer"; return 0; }
  case $answer in *ParameterNotFound*) return 3 ;; esac
  return 1
}
